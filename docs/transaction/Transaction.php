<?php

// Ringleader's transactions for php-memcached. Copy this file into your application. Apache License 2.0.

namespace Ringleader;

use InvalidArgumentException;
use Memcached;
use RuntimeException;

/**
 * Collects commands, and sends them in one request. An invalid key or number throws, and adds no command.
 *
 * A command that stores a value also replaces the expiry and the flags of the item. An exptime of 0 means forever.
 * Above 30 days, an exptime is a Unix time, except for once.
 */
final class Transaction
{
    private string $commands = '';

    public function __construct(private Memcached $client)
    {
    }

    public function set(string $key, string $value, int $exptime, int $flags = 0): self
    {
        return $this->store('set', $key, $value, $exptime, $flags);
    }

    public function add(string $key, string $value, int $exptime, int $flags = 0): self
    {
        return $this->store('add', $key, $value, $exptime, $flags);
    }

    public function replace(string $key, string $value, int $exptime, int $flags = 0): self
    {
        return $this->store('replace', $key, $value, $exptime, $flags);
    }

    public function cas(string $key, string $value, int $casId, int $exptime, int $flags = 0): self
    {
        return $this->store('cas', $key, $value, $exptime, $flags, $casId);
    }

    public function append(string $key, string $value): self
    {
        return $this->store('append', $key, $value, 0, 0);
    }

    public function prepend(string $key, string $value): self
    {
        return $this->store('prepend', $key, $value, 0, 0);
    }

    public function incr(string $key, int $amount): self
    {
        return $this->command('incr', $key, $amount);
    }

    public function decr(string $key, int $amount): self
    {
        return $this->command('decr', $key, $amount);
    }

    public function touch(string $key, int $exptime): self
    {
        return $this->command('touch', $key, $exptime);
    }

    public function delete(string $key): self
    {
        return $this->command('delete', $key);
    }

    public function check(string $key, int $casId): self
    {
        return $this->command('check', $key, $casId);
    }

    public function once(string $name, int $exptime): self
    {
        return $this->command('once', $name, $exptime);
    }

    /** Returns true for STORED and false for NOT_STORED. After an exception, the transaction may take effect or not. */
    public function commit(): bool
    {
        $client = $this->client;
        if (
            $client->getOption(Memcached::OPT_PREFIX_KEY) !== ''
            || $client->getOption(Memcached::OPT_NOREPLY)
            || $client->getOption(Memcached::OPT_BUFFER_WRITES)
        ) {
            throw new InvalidArgumentException(
                'A transaction needs a client without OPT_PREFIX_KEY, OPT_NOREPLY and OPT_BUFFER_WRITES.'
            );
        }
        $compresses = $client->getOption(Memcached::OPT_COMPRESSION);
        $client->setOption(Memcached::OPT_COMPRESSION, false); // otherwise append sends nothing
        try {
            $client->append('ringleader:transaction', $this->commands);
            return match ($client->getResultCode()) {
                Memcached::RES_SUCCESS => true,
                Memcached::RES_NOTSTORED => false,
                default => throw new RuntimeException($client->getLastErrorMessage(), $client->getResultCode()),
            };
        } finally {
            $client->setOption(Memcached::OPT_COMPRESSION, $compresses);
        }
    }

    private function store(string $verb, string $key, string $value, int $exptime, int $flags, int ...$casId): self
    {
        $this->command($verb, $key, $flags, $exptime, strlen($value), ...$casId);
        $this->commands .= "$value\r\n";
        return $this;
    }

    private function command(string $verb, string $key, int ...$numbers): self
    {
        if (!preg_match('/\A[^\x00-\x20\x7f]{1,250}\z/', $key)) {
            throw new InvalidArgumentException('A key needs 1 to 250 bytes, without spaces or control characters.');
        }
        if (min([0, ...$numbers]) < 0) {
            throw new InvalidArgumentException('A number must not be negative.');
        }
        $this->commands .= implode(' ', [$verb, $key, ...$numbers]) . "\r\n";
        return $this;
    }
}
