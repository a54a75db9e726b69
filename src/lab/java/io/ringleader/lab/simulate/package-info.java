/** The command {@code ringleader simulate}, which gives the simulator its threads, files and terminal. */
package io.ringleader.lab.simulate;
