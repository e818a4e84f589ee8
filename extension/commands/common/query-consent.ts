/** Asks the user whether a hub may see their queries, which semantic search and the search of guides need. */

import { allowQueries, type QueryAccess } from '../../../core/client/catalog/query-access';
import { explainConsent } from '../../../core/client/state/query-consent';
import { showConfirmation } from '../../common/vscode-helpers';

/** @returns whether the user has confirmed the change */
export async function toggleConsent(
  { connection, state, purpose }: QueryAccess,
  offQuestion: string,
  offDetail: string,
): Promise<boolean> {
  const isConfirmed =
    state === 'on'
      ? await showConfirmation(offQuestion, offDetail, 'Turn Off')
      : await showConfirmation('Send your search queries to this hub?', explainConsent(connection, purpose), 'Turn On');
  // Canceling the first question counts as no, so that it isn't asked again.
  const wasOn = state === 'on';
  await allowQueries(process.env, connection, purpose, isConfirmed ? !wasOn : wasOn);
  return isConfirmed;
}
