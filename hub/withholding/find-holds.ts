/**
 * Decides whether a text may be published unattended. Entries, rules and guides all pass through here, whether a
 * mirror or the share job sends them.
 */

import { findSecret, findSecrets } from '../../core/protocol/secret-scanner';
import { parseRecordContent } from '../../core/text/record-content';
import { listPassages, type ComparableText } from './comparable-lines';
import { createLineFinder } from './line-finder';
import type { WithheldText } from './withheld-text';

export interface Candidate {
  readonly kind: 'entry' | 'rule' | 'guide';
  /** An entry's content, or a guide's title and document. */
  readonly text: string;
  /** Returns the file that the text came from, whose line numbers the findings then have. */
  readonly readFile?: () => string | undefined;
}

export interface Finding {
  /** Counts from 1. Undefined if a conversion has changed the line beyond recognition. */
  readonly line: number | undefined;
  readonly cause: 'secret' | 'erased' | 'hidden';
  /** The kind of secret, or the entry or guide that had the line, if that is known. */
  readonly detail: string | undefined;
  /** What a release covers. It must not appear in any message. */
  readonly text: string;
  /** Set for a ctx token, which nobody can release. */
  readonly isFinal?: boolean;
}

/** A private key is found by its header, which all keys share. */
const KEY_LINES = 8;

type RawFinding = Omit<Finding, 'line'> & { readonly lineText: string };

function listSecrets(content: string): readonly RawFinding[] {
  if (findSecret(content) === undefined) return [];
  // A record's summary repeats a part of its document, but not line by line.
  const record = parseRecordContent(content);
  const own = record === undefined ? content : `${content.split('\n', 1).join()}\n\n${record.document}`;
  const text = findSecret(own) === undefined ? content : own;
  const lines = text.split('\n');
  return findSecrets(text).map(({ kind, line, isCtxToken }) => ({
    cause: 'secret',
    detail: kind,
    lineText: lines[line - 1] ?? '',
    text: lines.slice(line - 1, line - 1 + (kind.endsWith('private key') ? KEY_LINES : 1)).join('\n'),
    isFinal: isCtxToken,
  }));
}

function listWithheldLines({ kind, text }: Candidate, withheld: WithheldText): readonly RawFinding[] {
  if (withheld.isEmpty) return [];
  const findings: RawFinding[] = [];
  /** @returns whether the passage has no part that is new to the operator */
  const visit = (
    { reduced, lineText, parts, sentences = [] }: ComparableText,
    enclosing: readonly string[],
  ): boolean => {
    const isListed = parts.map((part) => visit(part, [...enclosing, reduced]));
    if (parts.length > 0 && !isListed.includes(false)) return true;
    const found = withheld.find(reduced, kind === 'rule');
    if (found === undefined) {
      for (const sentence of sentences) visit(sentence, [...enclosing, reduced]);
      return false;
    }
    // Readers may have the same paragraph with other line breaks.
    if ([reduced, ...enclosing].some((line) => withheld.isReadable(line))) return false;
    findings.push({ cause: found.cause, detail: found.source, text: reduced, lineText });
    return true;
  };
  for (const passage of listPassages(text)) visit(passage, []);
  return findings;
}

/** Lists every reason to hold the text back, so that a release lets nothing through unseen. */
export function findHolds(candidate: Candidate, withheld: WithheldText): readonly Finding[] {
  return [listWithheldLines(candidate, withheld), listSecrets(candidate.text)].flatMap((findings) => {
    if (findings.length === 0) return [];
    const findLine = createLineFinder(candidate.readFile?.() ?? candidate.text);
    return findings.map(({ lineText, ...finding }) => ({ ...finding, line: findLine(lineText) }));
  });
}
