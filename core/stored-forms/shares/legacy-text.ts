/**
 * Version 0.4.0 and earlier shared all text up to the next heading, including commented-out entries and the file's
 * footer, but not the link definitions elsewhere in the file. Version 0.6.0 and earlier also shared the titles in
 * references. An entry that was shared in either form is unchanged.
 */

import { sha256Hex } from '../../machine/files/sha256';
import type { ContextEntry } from '../../model/context-files/model';
import { getSharedContent } from '../../model/context-files/parse';

export interface TextForms {
  readonly content: string;
  /** What those versions shared instead, if that differs. */
  readonly legacyContent?: string | undefined;
}

export function getTextForms(entry: ContextEntry): TextForms {
  const { content, legacyContent, state } = entry;
  return {
    content: getSharedContent(entry),
    legacyContent: legacyContent === content ? undefined : getSharedContent({ content: legacyContent, state }),
  };
}

export const listForms = ({ content, legacyContent }: TextForms): readonly string[] =>
  legacyContent === undefined ? [content] : [content, legacyContent];

/**
 * Returns the form to compare with an entry's versions. Never send it as a new version, since it may have hidden text.
 */
export function getTextAsShared(
  { content, legacyContent }: TextForms,
  chain: readonly { readonly sha256: string; readonly redacted?: boolean | undefined }[],
): string {
  if (legacyContent === undefined) return content;

  const legacyHash = sha256Hex(legacyContent);
  const hashes = [sha256Hex(content), legacyHash];
  const matches = chain.filter(({ sha256 }) => hashes.includes(sha256));
  const newestMatch = matches.at(-1);
  // Use the form of the newest version if that matches. Otherwise, prefer a retracted one, so that it is recognized.
  const match = newestMatch === chain.at(-1) ? newestMatch : (matches.find(({ redacted }) => redacted) ?? newestMatch);
  return match?.sha256 === legacyHash ? legacyContent : content;
}
