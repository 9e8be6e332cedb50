<?php
// pdo HOST PORT FIRST_ID: ten processes that connect for each request. See labkit/pools.py.

function request(string $source, int $worker, int $row): void
{
    $db = new PDO($source, "app", "App-password-1");
    $db->beginTransaction();
    echo "$worker at " . $db->query("SELECT @@hostname")->fetchColumn() . "\n";
    $db->exec("INSERT INTO writes VALUES ($row, 0, @@hostname)");
    $db->exec("DO SLEEP(IF(RAND() < 0.25, 0.1 + 0.4 * RAND(), 0))");
    $db->commit();
    echo "$worker ok $row\n";
}

for ($worker = 0; $worker < 9 && pcntl_fork(); $worker++);
for ($row = (int) $argv[3] + $worker;; $row += 10) {
    try {
        request("mysql:host=$argv[1];port=$argv[2];dbname=lab", $worker, $row);
        usleep(random_int(300000, 500000));
    } catch (PDOException $failed) {
        echo "$worker error {$failed->getMessage()}\n";
        usleep(100000);
    }
}
