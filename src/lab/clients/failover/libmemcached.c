#include <libmemcached/memcached.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static memcached_st *client(const char *settings)
{
    if (strcmp(settings, "defaults") == 0) {
        const char *servers = "--SERVER=10.0.0.1:11211 --SERVER=10.0.0.2:11211 --SERVER=10.0.0.3:11211";
        return memcached(servers, strlen(servers));
    }
    // page: begin
    const char *servers = "--SERVER=10.0.0.1:11211 --SERVER=10.0.0.2:11211 --SERVER=10.0.0.3:11211";
    memcached_st *cache = memcached(servers, strlen(servers));
    // without this one, a dead node is not left out
    memcached_behavior_set_distribution(cache, MEMCACHED_DISTRIBUTION_CONSISTENT);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_REMOVE_FAILED_SERVERS, 1);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_SERVER_FAILURE_LIMIT, 1);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_RETRY_TIMEOUT, 1);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_DEAD_TIMEOUT, 60);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_CONNECT_TIMEOUT, 1000);
    memcached_behavior_set(cache, MEMCACHED_BEHAVIOR_POLL_TIMEOUT, 6000);
    // page: end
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
        memcached_return_t result;
        if (sscanf(line, "set %299s %299s", key, value) == 2) {
            result = memcached_set(cache, key, strlen(key), value, strlen(value), 0, 0);
            if (result == MEMCACHED_SUCCESS)
                printf("ok\n");
        } else if (sscanf(line, "get %299s", key) == 1) {
            size_t length;
            uint32_t flags;
            char *found = memcached_get(cache, key, strlen(key), &length, &flags, &result);
            if (result == MEMCACHED_SUCCESS)
                printf("value %.*s\n", (int) length, found);
            else if (result == MEMCACHED_NOTFOUND)
                printf("miss\n");
            free(found);
        } else {
            result = MEMCACHED_FAILURE;
        }
        if (result != MEMCACHED_SUCCESS && result != MEMCACHED_NOTFOUND)
            printf("error %s\n", memcached_strerror(cache, result));
        fflush(stdout);
    }
    return 0;
}
