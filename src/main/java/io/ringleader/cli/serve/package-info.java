/** The command serve, which gives one node its real threads, clocks, sockets and files. */
package io.ringleader.cli.serve;
