"""Copies the keys and functions of Mainstay to Redis 7.2 or later, or to Valkey. Needs redis-py."""

import sys

from redis import Redis

DATABASES = 16


def copy_database(source: Redis, target: Redis) -> None:
    cursor = None
    while cursor != 0:
        cursor, keys = source.scan(cursor or 0, count=100)
        reads = source.pipeline(transaction=False)
        for key in keys:
            reads.dump(key).pttl(key)
        replies = reads.execute()
        writes = target.pipeline(transaction=False)
        for key, value, ttl in zip(keys, replies[0::2], replies[1::2]):
            # A key can expire between these commands. To RESTORE, a TTL of 0 means none.
            if value is not None and (ttl > 0 or ttl == -1):
                writes.restore(key, max(ttl, 0), value, replace=True)
        writes.execute()


def main(source_urls: list[str], target_url: str) -> None:
    target = Redis.from_url(target_url)
    if target.info("keyspace"):
        sys.exit("The target is not empty")
    evicted = target.info("stats")["evicted_keys"]
    for url in source_urls:
        for database in range(DATABASES):
            copy_database(Redis.from_url(url, db=database), Redis.from_url(target_url, db=database))
        functions = Redis.from_url(url).execute_command("FUNCTION", "DUMP")
        target.execute_command("FUNCTION", "RESTORE", functions, "REPLACE")
    if target.info("stats")["evicted_keys"] != evicted:
        sys.exit("The target has evicted keys: raise its maxmemory")
    print("Copied", sum(counts["keys"] for counts in target.info("keyspace").values()), "keys")


if __name__ == "__main__":
    urls = sys.argv[1:]
    if len(urls) < 2 or any("db" in Redis.from_url(url).get_connection_kwargs() for url in urls):
        sys.exit("Usage: SOURCE_URL... TARGET_URL, without a database in the URLs")
    main(urls[:-1], urls[-1])
