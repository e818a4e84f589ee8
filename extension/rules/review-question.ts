/** The question that accompanies the review of a source's rules. Does not import `vscode`. */

import type { PendingUpdate } from './rule-info';

/** @param isConnected whether the project has a hub, to which following a source is reported */
export function formatReviewQuestion(
  { source, isNewSource }: Pick<PendingUpdate, 'source' | 'isNewSource'>,
  project: string,
  isConnected: boolean,
): string {
  if (!isNewSource) return `Accept these changes from ${source} in ${project}? To decide later, close this tab.`;
  const report = isConnected ? ` The hub will show which rules ${project} follows or turns off.` : '';
  return `Follow these rules in ${project}? Your AI agents will follow them too.${report}`;
}
