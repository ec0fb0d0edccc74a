// Tests the console in Chromium against a live cluster. Order matters: states.mjs kills the nodes one by one.

import './use.mjs';
import './sizes.mjs';
import './forms.mjs';
import './states.mjs';
import './tokens.mjs';
import './permissions.mjs';
import './sign-on.mjs';
import './files.mjs';
import './buckets.mjs';
import './bulk.mjs';
import './object-page.mjs';
