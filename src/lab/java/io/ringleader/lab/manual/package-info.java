/** Writes the pages for {@code man} when packages are made. */
package io.ringleader.lab.manual;
