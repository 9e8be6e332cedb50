// pool HOST PORT FIRST_ID: ten workers on database/sql. See labkit/pools.py.
package main

import (
	"database/sql"
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	_ "github.com/go-sql-driver/mysql"
)

func request(db *sql.DB, worker int, row int64) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var server string
	if err = tx.QueryRow("SELECT @@hostname").Scan(&server); err != nil {
		return err
	}
	fmt.Println(worker, "at", server)
	if _, err = tx.Exec(fmt.Sprintf("INSERT INTO writes VALUES (%d, 0, @@hostname)", row)); err != nil {
		return err
	}
	if _, err = tx.Exec("DO SLEEP(IF(RAND() < 0.25, 0.1 + 0.4 * RAND(), 0))"); err != nil {
		return err
	}
	return tx.Commit()
}

func work(db *sql.DB, ids *int64, worker int) {
	for {
		row := atomic.AddInt64(ids, 1)
		if err := request(db, worker, row); err != nil {
			fmt.Println(worker, "error", err)
			time.Sleep(100 * time.Millisecond)
		} else {
			fmt.Println(worker, "ok", row)
			time.Sleep(time.Duration(300+rand.Intn(200)) * time.Millisecond)
		}
	}
}

func main() {
	db, err := sql.Open("mysql", "app:App-password-1@tcp("+os.Args[1]+":"+os.Args[2]+")/lab")
	if err != nil {
		panic(err)
	}
	ids, err := strconv.ParseInt(os.Args[3], 10, 64)
	if err != nil {
		panic(err)
	}
	db.SetMaxOpenConns(10)
	db.SetMaxIdleConns(10)
	for worker := 0; worker < 10; worker++ {
		go work(db, &ids, worker)
	}
	select {}
}
