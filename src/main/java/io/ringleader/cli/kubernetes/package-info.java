/**
 * The controller of the Helm chart. Helm only states what is wanted, and the controller gets there in safe steps. No
 * node or proxy uses this package.
 *
 * <p>Read {@code NextStep} first: it chooses an {@code Action} from what is {@code Wanted} and what is {@code Observed},
 * with the help of {@code Objections} and {@code ZoneChoice}. {@code Controller} observes and takes the step. {@code Release}
 * reads and writes the objects of the chart, through {@code Api}.
 */
package io.ringleader.cli.kubernetes;
