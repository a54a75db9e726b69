/** The last step of building the jar, which Maven runs: {@code ModernClasses}. */
package io.ringleader.lab.packaging;
