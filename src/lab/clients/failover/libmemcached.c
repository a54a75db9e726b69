#include <libmemcached/memcached.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static memcached_st *client(const char *settings)
{
    if (strcmp(settings, "recipe") != 0) {
        int has_timeout = strcmp(settings, "timeout") == 0;
        const char *servers = has_timeout ? "--SERVER=127.0.0.1:11211 --POLL-TIMEOUT=6000" : "--SERVER=127.0.0.1:11211";
        memcached_st *cache = memcached(servers, strlen(servers));
        if (has_timeout) {
            memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_RETRY_TIMEOUT, -1);
        }
        return cache;
    }
    const char *servers = "--SERVER=10.0.0.1:11211 --SERVER=10.0.0.2:11211 --SERVER=10.0.0.3:11211";
    memcached_st *cache = memcached(servers, strlen(servers));
    // without this one, a dead node is not left out
    memcached_behavior_set_distribution(cache, MEMCACHED_DISTRIBUTION_CONSISTENT);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_REMOVE_FAILED_SERVERS, 1);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_SERVER_FAILURE_LIMIT, 1);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_RETRY_TIMEOUT, 1);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_DEAD_TIMEOUT, 10);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_CONNECT_TIMEOUT, 1000);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_POLL_TIMEOUT, 6000);
    return cache;
}

int main(int count, char **arguments)
{
    memcached_st *cache = client(arguments[count - 1]);
    if (cache == NULL) {
        fprintf(stderr, "libmemcached does not understand its configuration\n");
        return 1;
    }
    char line[1000], key[300], value[300];
    while (fgets(line, sizeof line, stdin) != NULL) {
        memcached_return_t result = MEMCACHED_FAILURE;
        char *found = NULL;
        size_t length = 0;
        uint32_t flags;
        uint64_t count;
        if (sscanf(line, "set %299s %299s", key, value) == 2)
            result = memcached_set(cache, key, strlen(key), value, strlen(value), 0, 0);
        else if (sscanf(line, "add %299s %299s", key, value) == 2)
            result = memcached_add(cache, key, strlen(key), value, strlen(value), 0, 0);
        else if (sscanf(line, "incr %299s", key) == 1)
            result = memcached_increment(cache, key, strlen(key), 1, &count);
        else if (sscanf(line, "get %299s", key) == 1)
            found = memcached_get(cache, key, strlen(key), &length, &flags, &result);

        if (found != NULL)
            printf("value %.*s\n", (int) length, found);
        else if (result == MEMCACHED_SUCCESS)
            printf("ok\n");
        else if (result == MEMCACHED_NOTFOUND)
            printf("miss\n");
        else if (result == MEMCACHED_NOTSTORED)
            printf("refused\n");
        else
            printf("error %s\n", memcached_strerror(cache, result));
        free(found);
        fflush(stdout);
    }
    return 0;
}
