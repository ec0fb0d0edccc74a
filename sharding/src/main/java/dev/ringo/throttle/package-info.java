/** Rate limits and permits, and the throttle of all repair and rebalancing traffic. */
package dev.ringo.throttle;
