// The nightly tier of the console's tests.

import { test } from 'node:test';

/**
 * Declares a test that CI skips. `scripts/test-page --nightly` runs it in its place among the others, so it may rely on
 * the data of earlier tests. No test of CI may rely on its data.
 */
export const nightly = process.env.PAGE_NIGHTLY ? test : test.skip;
