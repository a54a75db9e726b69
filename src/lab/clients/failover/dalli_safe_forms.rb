# The lock and the counter of docs/locks.md, with a client that sends a command again after each broken connection.
require 'dalli'
require 'securerandom'
require_relative 'trial'

# page: begin
def lock(client, key, seconds, token)
  client.add(key, token, seconds, raw: true) || client.get(key, raw: true) == token
end

def increment(client, key, name)
  100.times do
    value, id = client.get_cas(key) # gets
    id = [id].pack('Q').unpack1('Q>') if Dalli::VERSION.to_i < 5 # its binary protocol swaps the bytes; omit this with protocol: :meta
    count = (value.to_i + 1).to_s
    write = value ? "cas #{key} 0 0 #{count.size} #{id}" : "add #{key} 0 0 #{count.size}"
    return true if client.append('ringleader:transaction', "once #{name} 600\r\n#{write}\r\n#{count}\r\n")
  end
  raise "#{key} has changed during each attempt"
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
  incr: ->(key) { increment(client, key, SecureRandom.uuid) },
  get: ->(key) { client.get(key, raw: true) }
)
