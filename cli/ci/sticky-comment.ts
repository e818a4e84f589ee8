/** Keeps a single comment on a pull request up to date. */

import { defuseForHost } from '../../core/integrations/ci/host-markdown';
import type { CodeHost } from './code-host';

/** Whether two texts are the same, apart from the whitespace that hosts change when they store a text. */
export const isSameHostText = (a: string, b: string): boolean =>
  a.replaceAll('\r', '').trim() === b.replaceAll('\r', '').trim();

/**
 * Creates, updates or deletes the comment.
 * @param marker an HTML comment that identifies the comment
 * @param markdown '' deletes the comment
 * @returns whether anything changed
 */
export async function syncStickyComment(
  host: CodeHost,
  pullNumber: number,
  marker: string,
  markdown: string,
): Promise<boolean> {
  const existingComment = await host.findOwnComment(pullNumber, marker);
  const body = `${marker}\n\n${defuseForHost(markdown)}`;
  if (existingComment === undefined ? markdown === '' : isSameHostText(existingComment.body, body)) return false;
  if (existingComment === undefined) await host.createComment(pullNumber, body);
  else if (markdown === '') await host.deleteComment(pullNumber, existingComment.id);
  else await host.updateComment(pullNumber, existingComment.id, body);
  return true;
}
