// pool HOST PORT FIRST_ID: ten workers on the pool of mysql2. See labkit/pools.py.
"use strict";
const { setTimeout: sleep } = require("timers/promises");
const mysql = require("mysql2/promise");

const [host, port, first] = process.argv.slice(2);
// Without TLS, MySQL's default login needs the server's key.
const pool = mysql.createPool({ host, port: Number(port), user: "app", password: "App-password-1", database: "lab", allowPublicKeyRetrieval: true });
let next = BigInt(first);

async function request(worker, row) {
  const connection = await pool.getConnection();
  try {
    await connection.beginTransaction();
    const [[{ server }]] = await connection.query("SELECT @@hostname AS server");
    console.log(`${worker} at ${server}`);
    await connection.query(`INSERT INTO writes VALUES (${row}, 0, @@hostname)`);
    await connection.query("DO SLEEP(IF(RAND() < 0.25, 0.1 + 0.4 * RAND(), 0))");
    await connection.commit();
    console.log(`${worker} ok ${row}`);
  } finally {
    connection.release();
  }
}

async function work(worker) {
  for (;;) {
    try {
      await request(worker, next++);
      await sleep(300 + 200 * Math.random());
    } catch (failed) {
      console.log(`${worker} error ${failed.message}`);
      await sleep(100);
    }
  }
}

for (let worker = 0; worker < 10; worker++) work(worker);
