package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/bradfitz/gomemcache/memcache"
)

func client(settings string) *memcache.Client {
	if settings == "defaults" {
		return memcache.New("10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211")
	}
	// page: begin
	cache := memcache.New("127.0.0.1:11211") // HAProxy: the client has no failover
	cache.Timeout = 6 * time.Second
	// page: end
	return cache
}

func main() {
	cache := client(os.Args[1])
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		words := strings.Fields(lines.Text())
		if words[0] == "set" {
			if err := cache.Set(&memcache.Item{Key: words[1], Value: []byte(words[2])}); err != nil {
				fmt.Println("error", err)
			} else {
				fmt.Println("ok")
			}
		} else if item, err := cache.Get(words[1]); err == memcache.ErrCacheMiss {
			fmt.Println("miss")
		} else if err != nil {
			fmt.Println("error", err)
		} else {
			fmt.Println("value", string(item.Value))
		}
	}
}
