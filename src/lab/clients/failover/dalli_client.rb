require 'dalli'
require_relative 'trial'

Dalli.logger.level = Logger::FATAL
if ARGV[0] == 'defaults'
  client = Dalli::Client.new('127.0.0.1:11211')
elsif ARGV[0] == 'timeout'
  client = Dalli::Client.new('127.0.0.1:11211', socket_timeout: 6, down_retry_delay: 0)
else
  # page: begin
  client = Dalli::Client.new('127.0.0.1:11211', socket_timeout: 6, socket_max_failures: 1, down_retry_delay: 0.5) # HAProxy
  # page: end
end

serve(
  set: ->(key, value) { client.set(key, value, nil, raw: true) },
  add: ->(key, value) { client.add(key, value, nil, raw: true) },
  incr: ->(key) { client.incr(key) },
  get: ->(key) { client.get(key, raw: true) }
)
