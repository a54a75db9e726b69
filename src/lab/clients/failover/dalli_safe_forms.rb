# The lock and the counter of docs/locks.md, with a client that sends a command again after each broken connection.
require 'dalli'
require 'securerandom'
require_relative 'ringleader'
require_relative 'trial'

# page: begin
def lock(client, key, seconds, token)
  client.add(key, token, seconds, raw: true) || client.get(key, raw: true) == token
end

def increment(client, key, name, seconds)
  transaction = Ringleader::Transaction.new(client).once(name, 600).incr(key, 1)
  return true if transaction.commit

  client.add(key, '0', seconds, raw: true) # a new counter, which expires after this time
  transaction.commit or raise "#{key} has expired at once, or #{name} is the key of another item"
end
# page: end

Dalli.logger.level = Logger::FATAL
client = if ARGV[0] == 'defaults'
           Dalli::Client.new('127.0.0.1:11211')
         else
           Dalli::Client.new('127.0.0.1:11211', socket_timeout: 6, down_retry_delay: 0)
         end

serve(
  set: ->(key, value) { client.set(key, value, nil, raw: true) },
  add: ->(key, token) { lock(client, key, 3600, token) },
  incr: ->(key) { increment(client, key, SecureRandom.uuid, 3600) },
  get: ->(key) { client.get(key, raw: true) }
)
