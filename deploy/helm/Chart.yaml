apiVersion: v2
name: ringleader
description: A strongly consistent, durable, sharded, in-memory key-value database that speaks memcached
version: 1.4.0
appVersion: 1.4.0
kubeVersion: ">=1.29.0-0"
