/**
 * Version 0.4.0 and earlier shared all text up to the next heading, including commented-out entries and the file's
 * footer, but not the link definitions elsewhere in the file. Version 0.6.0 and earlier also shared the titles in
 * references, and 0.13.0 and earlier an entry's comments. An entry that was shared in one of these forms is unchanged.
 */

import { sha256Hex } from '../../machine/files/sha256';
import type { ContextEntry } from '../../model/context-files/model';
import { appendTaskState, getSharedContent } from '../../model/context-files/parse';

export interface TextForms {
  readonly content: string;
  /** What those versions shared instead, where that differs. The oldest form comes first. */
  readonly legacyContents?: readonly string[] | undefined;
}

export const getContentWithComments = ({ content, state }: ContextEntry): string => appendTaskState(content, state);

export function getTextForms(entry: ContextEntry): TextForms {
  const content = getSharedContent(entry);
  const forms = new Set([appendTaskState(entry.legacyContent, entry.state), getContentWithComments(entry)]);
  forms.delete(content);
  return { content, legacyContents: forms.size === 0 ? undefined : [...forms] };
}

export const listForms = ({ content, legacyContents = [] }: TextForms): readonly string[] => [
  content,
  ...legacyContents,
];

/**
 * Returns the form to compare with an entry's versions. Never send it as a new version, since it may have hidden text.
 */
export function getTextAsShared(
  forms: TextForms,
  chain: readonly { readonly sha256: string; readonly redacted?: boolean | undefined }[],
): string {
  if (forms.legacyContents === undefined) return forms.content;

  const textsByHash = new Map(listForms(forms).map((text) => [sha256Hex(text), text]));
  const matches = chain.filter(({ sha256 }) => textsByHash.has(sha256));
  const newestMatch = matches.at(-1);
  // Use the form of the newest version if that matches. Otherwise, prefer a retracted one, so that it is recognized.
  const match = newestMatch === chain.at(-1) ? newestMatch : (matches.find(({ redacted }) => redacted) ?? newestMatch);
  return textsByHash.get(match?.sha256 ?? '') ?? forms.content;
}
