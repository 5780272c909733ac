/** The dashboards for Grafana, checked with a real Prometheus. */
@NullMarked
package io.mandate.verify.dashboards;

import org.jspecify.annotations.NullMarked;
