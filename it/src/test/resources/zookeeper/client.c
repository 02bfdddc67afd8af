/* Exercises the ZooKeeper C client. Prints each failed check, and exits with 0 if all checks pass. */
#define THREADED
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <pthread.h>
#include <zookeeper/zookeeper.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t news = PTHREAD_COND_INITIALIZER;
static int connected, changed, removed, children, answers;

static void tell(int *what) {
    pthread_mutex_lock(&mutex);
    ++*what;
    pthread_cond_broadcast(&news);
    pthread_mutex_unlock(&mutex);
}

static void await(const char *name, int *what, int count) {
    struct timespec end;
    clock_gettime(CLOCK_REALTIME, &end);
    end.tv_sec += 60;
    pthread_mutex_lock(&mutex);
    while (*what < count) {
        if (pthread_cond_timedwait(&news, &mutex, &end)) {
            printf("%s did not come\n", name);
            exit(1);
        }
    }
    pthread_mutex_unlock(&mutex);
}

static void good(const char *name, int code, int wanted) {
    if (code != wanted) {
        printf("%s: %s instead of %s\n", name, zerror(code), zerror(wanted));
        exit(1);
    }
}

static void watcher(zhandle_t *client, int type, int state, const char *path, void *context) {
    if (type == ZOO_SESSION_EVENT && state == ZOO_CONNECTED_STATE) tell(&connected);
    if (type == ZOO_CHANGED_EVENT) tell(&changed);
    if (type == ZOO_DELETED_EVENT) tell(&removed);
    if (type == ZOO_CHILD_EVENT) tell(&children);
}

static void answered(int code, const struct Stat *stat, const void *context) {
    good("aset", code, ZOK);
    tell(&answers);
}

int main(int count, char **arguments) {
    char path[128], data[64];
    int length = sizeof data, i;
    struct Stat stat;
    struct String_vector names;
    zoo_op_t all[3];
    zoo_op_result_t results[3];
    zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
    zhandle_t *client = zookeeper_init(arguments[1], watcher, 10000, 0, 0, 0);
    await("the connection", &connected, 1);

    good("create", zoo_create(client, "/c", "one", 3, &ZOO_OPEN_ACL_UNSAFE, 0, path, sizeof path), ZOK);
    good("create again", zoo_create(client, "/c", "", 0, &ZOO_OPEN_ACL_UNSAFE, 0, path, sizeof path), ZNODEEXISTS);
    good("children", zoo_get_children(client, "/c", 1, &names), ZOK);
    good("sequence", zoo_create2(client, "/c/s-", "", 0, &ZOO_OPEN_ACL_UNSAFE,
                                 ZOO_EPHEMERAL | ZOO_SEQUENCE, path, sizeof path, &stat), ZOK);
    if (strcmp(path, "/c/s-0000000000") || stat.ephemeralOwner != zoo_client_id(client)->client_id) {
        printf("created %s of %llx\n", path, (long long) stat.ephemeralOwner);
        return 1;
    }
    await("the new child", &children, 1);

    good("get", zoo_get(client, "/c", 1, data, &length, &stat), ZOK);
    if (length != 3 || memcmp(data, "one", 3)) return printf("read %d bytes\n", length), 1;
    good("set", zoo_set(client, "/c", "two", 3, 0), ZOK);
    await("the change", &changed, 1);
    good("old version", zoo_set(client, "/c", "two", 3, 0), ZBADVERSION);

    for (i = 0; i < 1000; i++) good("aset", zoo_aset(client, "/c", "x", 1, -1, answered, 0), ZOK);
    await("the answers", &answers, 1000);
    good("exists", zoo_exists(client, "/c", 1, &stat), ZOK);
    if (stat.version != 1001) return printf("version %d\n", stat.version), 1;

    zoo_check_op_init(&all[0], "/c", 1001);
    zoo_delete_op_init(&all[1], path, -1);
    zoo_delete_op_init(&all[2], "/c", -1);
    good("multi", zoo_multi(client, 3, all, results), ZOK);
    await("the deletion", &removed, 1);
    good("gone", zoo_exists(client, "/c", 0, &stat), ZNONODE);
    good("close", zookeeper_close(client), ZOK);
    puts("all is well");
    return 0;
}
