/** A cluster inside the process of a Java test. Applications may use this package. */
package io.ringleader.embedded;
