/** Explains the `unconfirmed_nodes` of a response, in the terminal and in the web UI. */

import { pluralize } from '../../base/units';

export const describeUnconfirmedNodes = (nodes: readonly string[]): string =>
  `${pluralize(nodes.length, 'node has', 'nodes have')} not confirmed this change yet: ${nodes.join(', ')}. ` +
  'A node that is running allows the old access until it catches up, or until its --max-auth-age has passed. ' +
  'A restart can start that time again. To end the access now, stop each one that is still running.';
