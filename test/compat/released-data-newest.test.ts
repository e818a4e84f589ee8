/** The current version opens the newest release's data. After a release, move this one to released-data-scripts.test.ts. */

import { describeReleasedScript } from '../support/released-script';

// Markdown replies, Done marks, chats, salted edits, hides that cover edits, and a hub that awaits its access list.
describeReleasedScript('34b1301', 24);
