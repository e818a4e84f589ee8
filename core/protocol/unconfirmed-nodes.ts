/** Explains the `unconfirmed_nodes` of a response, in the terminal and in the web UI. */

import { pluralize } from '../base/units';

export const describeUnconfirmedNodes = (nodes: readonly string[]): string =>
  `${pluralize(nodes.length, 'node has', 'nodes have')} not confirmed this change yet: ${nodes.join(', ')}. ` +
  'A node allows the old access until it catches up, or for 10 minutes (--max-auth-age). To end that now, stop it.';
