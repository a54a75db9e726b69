<?php

// Ringleader's transactions for php-memcached. Copy this file into your application. Apache License 2.0.

namespace Ringleader;

use InvalidArgumentException;
use LogicException;
use Memcached;
use RuntimeException;

/**
 * Collects commands, and sends them in one request. A refused call throws a LogicException, and adds or sends nothing.
 *
 * Give whole keys: this class does not add the prefix of a framework such as Laravel or Symfony.
 * Give each transaction a name with once.
 * Without a name, a client that sends again may apply the transaction twice, or report false after a success.
 *
 * A command that stores a value also replaces the expiry and the flags of the item.
 * An exptime is in seconds. 0 means forever, and 10^9 or more is a Unix time.
 */
final class Transaction
{
    private string $commands = '';
    private array $uses = [];
    private bool $isSent = false;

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

    public function append(string $key, string $value, bool $uncompressed = false): self
    {
        return $this->lengthen('append', $key, $value, $uncompressed);
    }

    public function prepend(string $key, string $value, bool $uncompressed = false): self
    {
        return $this->lengthen('prepend', $key, $value, $uncompressed);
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

    /** Holds if the key has another cas id. 0 stands for a missing key. Allows no other command but wait. */
    public function changed(string $key, int $casId): self
    {
        return $this->command('changed', $key, $casId);
    }

    /** Lets commit wait until the conditions hold. Use a separate client, with a timeout of the wait plus 6 s. */
    public function wait(int $milliseconds): self
    {
        $this->requireUnsent();
        if ($milliseconds < 0 || $milliseconds > 60000) {
            throw new InvalidArgumentException('A wait needs 0 to 60000 milliseconds.');
        }
        $this->commands .= "wait $milliseconds\r\n";
        return $this;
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
        $this->isSent = true;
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

    private function lengthen(string $verb, string $key, string $value, bool $uncompressed): self
    {
        if ($this->client->getOption(Memcached::OPT_COMPRESSION) && !$uncompressed) {
            throw new InvalidArgumentException(
                "This client compresses long values, and $verb would damage such an item. "
                . 'If the item is never compressed, pass uncompressed: true.'
            );
        }
        return $this->store($verb, $key, $value, 0, 0);
    }

    private function store(string $verb, string $key, string $value, int $exptime, int $flags, int ...$casId): self
    {
        $this->command($verb, $key, $flags, $exptime, strlen($value), ...$casId);
        $this->commands .= "$value\r\n";
        return $this;
    }

    private function requireUnsent(): void
    {
        if ($this->isSent) {
            throw new LogicException('This transaction has been sent. Create a new Transaction for more commands.');
        }
    }

    private function command(string $verb, string $key, int ...$numbers): self
    {
        $this->requireUnsent();
        if (!preg_match('/\A[^\x00-\x20\x7f]{1,250}\z/', $key)) {
            throw new InvalidArgumentException('A key needs 1 to 250 bytes, without spaces or control characters.');
        }
        if (min([0, ...$numbers]) < 0) {
            throw new InvalidArgumentException('A number must not be negative. An exptime of 0 means forever.');
        }
        $uses = match ($verb) {
            'check' => ["check $key" => true],
            'once' => ["check $key" => true, "change $key" => true, 'once' => true],
            default => ["change $key" => true],
        };
        if (array_intersect_key($uses, $this->uses)) {
            throw new InvalidArgumentException(
                "A transaction has at most one name, and one check and one change per key. Merge or drop commands: $key"
            );
        }
        $this->uses += $uses;
        $this->commands .= implode(' ', [$verb, $key, ...$numbers]) . "\r\n";
        return $this;
    }
}
