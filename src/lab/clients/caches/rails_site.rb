# A Rails site with the recipe of the manual. It also counts by rate_limit or, before Rails 7.2, by Rack::Attack. See run.py.
require 'active_support/all'
require 'action_controller'
require 'dalli'
require 'rack/mock'
require_relative 'rails_settings'
require_relative 'rails_transaction'
require_relative 'ringleader'

$stdout.sync = true
Dalli.logger = Logger.new($stderr)
config = Settings.new
eval(File.read('rails_recipe.rb'))
CACHE = ActiveSupport::Cache.lookup_store(*config.cache_store)

if ActionPack.version >= Gem::Version.new('7.2')
  class LoginsController < ActionController::API
    rate_limit to: 1, within: 1.hour, by: -> { request.query_string }, with: -> { head :too_many_requests }, store: CACHE
    def create = head(:ok)
  end

  def first_attempt?(name) = Rack::MockRequest.new(LoginsController.action(:create)).post("/?#{name}").ok?
else
  require 'rack/attack'
  Rack::Attack.cache.store = CACHE
  PERIOD = 29 * 86_400 # so that a period of the limit hardly ever ends during a run
  def first_attempt?(name) = Rack::Attack.cache.count(name, PERIOD) == 1
end

module Rails
  def self.cache = CACHE
end

login = lambda do |env|
  session = env['rack.session']
  session['user'] = env['QUERY_STRING'] unless env['QUERY_STRING'].empty?
  [200, {}, [session['user'].to_s]]
end
SITE = Rack::MockRequest.new(
  ActionDispatch::Cookies.new(ActionDispatch::Session::CacheStore.new(login, cache: CACHE, **config.session_options))
)
COOKIES = {}

def page(number, size)
  text = CACHE.read(['views', number])
  return text.start_with?("#{number} ") ? 'hit' : 'error wrong text' if text

  CACHE.write(['views', number], "#{number} ".b + Random.bytes(size.to_i), compress: false) ? 'miss' : 'error not saved'
end

def attempt(name)
  may_log_in(Rack::Utils.unescape(name)) ? 'passed' : 'denied'
end

def try_lock(name)
  lock(Rack::Utils.unescape(name)) ? 'passed' : 'denied'
end

def transact(name)
  a, b = keys = %w[a b].map { "rate-limit:#{_1}:#{Rack::Utils.unescape(name)}" } # a prefix that is never evicted
  keys.each { CACHE.write(_1, 100, raw: true) }
  CACHE.instance_variable_get(:@data).with { Ringleader::Transaction.new(_1).decr(whole_key(a), 60).incr(whole_key(b), 60).commit }
  has_moved = keys.map { CACHE.read(_1, raw: true).to_i } == [40, 160]
  has_moved && delete_both(a, b) && keys.none? { CACHE.read(_1, raw: true) } ? 'changed' : 'missed'
end

def keep(name)
  COOKIES[name] = SITE.get("/?#{name}")['Set-Cookie'].split(';').first
  lock(name) && first_attempt?(name) ? 'kept' : 'error not kept'
end

def check(name)
  has_session = SITE.get('/', 'HTTP_COOKIE' => COOKIES[name]).body == name
  has_session && !lock(name) && !first_attempt?(name) ? 'kept' : 'lost'
end

def clear
  CACHE.clear == [true] ? 'cleared' : 'error not cleared'
end

$stdin.each_line do |line|
  puts send(*line.sub(/\Alock /, 'try_lock ').split)
rescue StandardError => e
  puts "error #{e.inspect}"
end
