"""The workload of a web shop, as a framework sends it: sessions, carts, orders with foreign keys, stock, jobs and a log."""
from concurrent.futures import ThreadPoolExecutor

CLIENTS, PER_VISIT = 4, 10
SCHEMA = """CREATE DATABASE shop; USE shop;
CREATE TABLE customers (id INT PRIMARY KEY, email VARCHAR(80) UNIQUE, name VARCHAR(60), last_login DATETIME, spent DECIMAL(12, 2) DEFAULT 0);
CREATE TABLE products (id INT PRIMARY KEY, name VARCHAR(80), description TEXT, price DECIMAL(8, 2), stock INT, KEY (name));
CREATE TABLE orders (id SERIAL, customer INT, state ENUM('new', 'paid'), made DATETIME, KEY (state, made), PRIMARY KEY (id),
                     FOREIGN KEY (customer) REFERENCES customers (id));
CREATE TABLE items (order_id BIGINT UNSIGNED, line INT, product INT, price DECIMAL(8, 2), PRIMARY KEY (order_id, line),
                    FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE, FOREIGN KEY (product) REFERENCES products (id));
CREATE TABLE sessions (token CHAR(32) PRIMARY KEY, data BLOB, expires DATETIME, KEY (expires));
CREATE TABLE jobs (id BIGINT AUTO_INCREMENT PRIMARY KEY, payload TEXT); CREATE TABLE views (product INT PRIMARY KEY, count INT);
CREATE TABLE log (id BIGINT AUTO_INCREMENT PRIMARY KEY, at DATETIME(3), message VARCHAR(200), KEY (at));
CREATE TABLE digits (i INT PRIMARY KEY); INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE VIEW numbers AS SELECT a.i + 10 * b.i + 100 * c.i + 1000 * d.i AS i FROM digits a, digits b, digits c, digits d;
INSERT INTO customers (id, email, name) SELECT i, CONCAT(MD5(i), '@shop.test'), SHA1(i) FROM numbers;
INSERT INTO products SELECT i, SHA1(i), REPEAT(MD5(i), 10), 5 + i % 90, 1000000 FROM numbers WHERE i < 2000; DROP VIEW numbers;
CREATE PROCEDURE visit(visits INT) BEGIN DECLARE who, what INT; DECLARE key_ CHAR(32); DECLARE sale, job BIGINT;
    DECLARE CONTINUE HANDLER FOR 1213, 1452 BEGIN END;
    WHILE visits > 0 DO SET visits = visits - 1, who = RAND() * 9999, what = POW(RAND(), 3) * 1998, key_ = MD5(UUID());
        INSERT INTO sessions VALUES (key_, REPEAT(key_, 4), NOW() + INTERVAL 1 HOUR);
        UPDATE customers SET last_login = NOW() - INTERVAL visits SECOND WHERE id = who;
        INSERT INTO views VALUES (what, 1) ON DUPLICATE KEY UPDATE count = count + 1;
        UPDATE sessions SET data = CONCAT(data, what), expires = NOW() + INTERVAL 2 HOUR WHERE token = key_;
        START TRANSACTION; INSERT INTO orders VALUES (NULL, who, 'new', NOW()); SET sale = LAST_INSERT_ID();
            UPDATE products SET stock = stock - 1 WHERE id IN (what, what + 1);
            INSERT INTO items SELECT sale, id - what, id, price FROM products WHERE id IN (what, what + 1); COMMIT;
        INSERT INTO jobs VALUES (NULL, CONCAT('{"mail": "confirmation", "order": ', sale, '}')); SET job = LAST_INSERT_ID();
        START TRANSACTION; UPDATE orders SET state = 'paid' WHERE id = sale; UPDATE customers SET spent = spent + 20 WHERE id = who; COMMIT;
        INSERT INTO log VALUES (NULL, NOW(3), CONCAT('order ', sale, ' of customer ', who, ' is paid'));
        DELETE FROM jobs WHERE id = job;
        DELETE FROM sessions WHERE token = key_;
    END WHILE; END"""


class Shop:
    schema = "shop"

    def __init__(self, lab) -> None:
        self.lab = lab

    def prepare(self) -> None:
        self.lab.sql(1, SCHEMA, timeout=120)

    def write(self, transactions: int) -> None:
        with ThreadPoolExecutor(CLIENTS) as pool:
            visits = f"CALL shop.visit({transactions // PER_VISIT // CLIENTS})"
            list(pool.map(lambda _: self.lab.sql(1, visits, timeout=3600), range(CLIENTS)))
