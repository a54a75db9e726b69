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
		return memcache.New("127.0.0.1:11211")
	}
	cache := memcache.New("127.0.0.1:11211")
	cache.Timeout = 6 * time.Second
	return cache
}

func execute(cache *memcache.Client, words []string) (string, error) {
	switch words[0] {
	case "set":
		return "ok", cache.Set(&memcache.Item{Key: words[1], Value: []byte(words[2])})
	case "add":
		return "ok", cache.Add(&memcache.Item{Key: words[1], Value: []byte(words[2])})
	case "incr":
		_, err := cache.Increment(words[1], 1)
		return "ok", err
	}
	item, err := cache.Get(words[1])
	if err != nil {
		return "", err
	}
	return "value " + string(item.Value), nil
}

func main() {
	cache := client(os.Args[1])
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		switch answer, err := execute(cache, strings.Fields(lines.Text())); err {
		case nil:
			fmt.Println(answer)
		case memcache.ErrCacheMiss:
			fmt.Println("miss")
		case memcache.ErrNotStored:
			fmt.Println("refused")
		default:
			fmt.Printf("error %q\n", err)
		}
	}
}
