/** Shares an entry that is in its file. */

import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import type { ReportedOutcome, Sharing } from './sharing';

interface ShareOptions {
  /** The entry's content before an edit that ctx has just made. */
  readonly originalText?: string | undefined;
  /** Whether ctx has just added the entry. */
  readonly isAddition?: boolean;
  /** Whether the caller has a message of its own for success. */
  readonly isSuccessReported?: boolean;
}

/** Plans the share of one entry, and has `Sharing` apply the plan. */
export async function shareLocalEntry(
  sharing: Sharing,
  project: Project,
  id: string,
  options: ShareOptions = {},
): Promise<ReportedOutcome | undefined> {
  const { originalText, isAddition = false, isSuccessReported = false } = options;
  const checkout = await openEditorCheckout(project.paths);
  const plan = await checkout.plan({ kind: 'share', ids: [id], isDeliberate: true, isAddition, originalText });
  return sharing.share(project, plan, { isSuccessReported });
}
