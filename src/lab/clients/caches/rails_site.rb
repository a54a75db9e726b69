# A site that caches pages with Rails, and keeps sessions, locks and the counters of Rack::Attack in the same store. See run.py.
require 'active_support/all'
require 'action_dispatch'
require 'rack/attack'
require 'rack/mock'

$stdout.sync = true
CACHE = ActiveSupport::Cache.lookup_store(:mem_cache_store, "#{ARGV[0]}:11211", namespace: 'app', socket_timeout: 6)
Rack::Attack.cache.store = CACHE
PERIOD = 29 * 86_400 # so that a period of the limit hardly ever ends during a run
login = lambda do |env|
  session = env['rack.session']
  session['user'] = env['QUERY_STRING'] unless env['QUERY_STRING'].empty?
  [200, {}, [session['user'].to_s]]
end
SITE = Rack::MockRequest.new(
  ActionDispatch::Cookies.new(ActionDispatch::Session::CacheStore.new(login, cache: CACHE, expire_after: 3600))
)
COOKIES = {}

def page(number, size)
  text = CACHE.read(['views', number])
  return text.start_with?("#{number} ") ? 'hit' : 'error wrong text' if text

  CACHE.write(['views', number], "#{number} ".b + Random.bytes(size.to_i), compress: false) ? 'miss' : 'error not saved'
end

def lock(name)
  CACHE.write("lock:#{name}", 'mine', unless_exist: true, expires_in: 3600)
end

def keep(name)
  COOKIES[name] = SITE.get("/?#{name}")['Set-Cookie'].split(';').first
  lock(name) && Rack::Attack.cache.count(name, PERIOD) == 1 ? 'kept' : 'error not kept'
end

def check(name)
  has_session = SITE.get('/', 'HTTP_COOKIE' => COOKIES[name]).body == name
  has_session && !lock(name) && Rack::Attack.cache.count(name, PERIOD) == 2 ? 'kept' : 'lost'
end

def clear
  CACHE.clear == [true] ? 'cleared' : 'error not cleared'
end

$stdin.each_line do |line|
  puts send(*line.split)
rescue StandardError => e
  puts "error #{e.inspect}"
end
