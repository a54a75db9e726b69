/** Commands that inspect and change a cluster: check, status, ring, plan, apply and log. */
package io.ringleader.cli.admin;
