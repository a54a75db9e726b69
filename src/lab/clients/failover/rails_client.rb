require 'active_support/all'
require 'active_support/cache/mem_cache_store'
require 'action_dispatch'
require 'rack/mock'
require_relative 'rails_settings'
require_relative 'trial'

Dalli.logger.level = Logger::FATAL
config = Settings.new
if ARGV[0] == 'recipe'
  # page: begin
  options = { socket_timeout: 6, down_retry_delay: 0.5, pool: false } # and your namespace
  config.cache_store = :mem_cache_store, '127.0.0.1:11211', { **options, socket_max_failures: 1 }
  config.session_store :cache_store, expire_after: 1.hour, cache: ActiveSupport::Cache.lookup_store(:mem_cache_store, '127.0.0.1:11211', options)
  # page: end
else
  config.cache_store = :mem_cache_store, '127.0.0.1:11211', ARGV[0] == 'timeout' ? { socket_timeout: 6, down_retry_delay: 0, pool: false } : { pool: false }
  config.session_store :cache_store
end

cache = ActiveSupport::Cache.lookup_store(*config.cache_store)
page = lambda do |env|
  session = env['rack.session']
  session['visits'] = session['visits'].to_i + 1
  [200, {}, [session['visits'].to_s]]
end
sessions = ActionDispatch::Session::CacheStore.new(page, { cache: cache, **config.session_options })
site = Rack::MockRequest.new(ActionDispatch::Cookies.new(sessions))
serve(
  visit: lambda do |cookie|
    response = site.get('/', 'HTTP_COOKIE' => cookie)
    "#{response['Set-Cookie']&.split(';')&.first || cookie} #{response.body}"
  end,
  set: ->(key, value) { cache.write(key, value, raw: true) },
  add: ->(key, value) { cache.write(key, value, raw: true, unless_exist: true) },
  incr: ->(key) { cache.increment(key) },
  get: ->(key) { cache.read(key, raw: true) }
)
