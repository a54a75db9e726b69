require 'active_support'
require 'active_support/cache'
require 'active_support/cache/mem_cache_store'
require_relative 'trial'

Dalli.logger.level = Logger::FATAL
Settings = Struct.new(:cache_store)
config = Settings.new
if ARGV[0] == 'defaults'
  config.cache_store = :mem_cache_store, '10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'
else
  config.cache_store = :mem_cache_store, '127.0.0.1:11211', { socket_timeout: 6, socket_max_failures: 1, down_retry_delay: 0.5 }
end

cache = ActiveSupport::Cache.lookup_store(*config.cache_store)
serve(
  set: ->(key, value) { cache.write(key, value, raw: true) },
  add: ->(key, value) { cache.write(key, value, raw: true, unless_exist: true) },
  incr: ->(key) { cache.increment(key) },
  get: ->(key) { cache.read(key, raw: true) }
)
