/**
 * Checks a text that is about to be published without a person reviewing it. Entries, rules and guides all pass through
 * here, whether a mirror or the share job in CI sends them.
 *
 * A "finding" is a possible secret, or a "withheld" line: one that was erased (retracted or redacted) or hidden
 * earlier. A text with a finding is "held back" from readers until it is edited, or an operator "releases" it.
 *
 * Invariants of this folder:
 * - Erased text is remembered only as keyed hashes. Otherwise, the hub would keep what it was told to forget.
 * - Only a line's letters and digits are compared (`comparable-lines.ts`), so that reformatting doesn't bring it back.
 * - Every secret and withheld line in a document is listed, because an operator's release covers them all.
 * - No message repeats the text of a finding, because that may be the secret.
 */

import { parseRecordContent, renderRecordFields } from '../../core/model/fields/record-content';
import { findSecret, findSecrets } from '../../core/model/protocol/secret-scanner';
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

/** How many lines of a private key a release covers. The scanner finds only the header, which all keys share. */
const PRIVATE_KEY_LINES = 8;

/** A finding before its line's number was looked up. */
type RawFinding = Omit<Finding, 'line'> & { readonly lineText: string };

/**
 * Returns the text to scan for secrets. A decision record's fields repeat parts of its document, so one secret could be
 * listed twice. If the document has secrets, a field that repeats it is therefore scanned only if it has a kind of
 * secret that the document doesn't.
 */
function chooseScannedText(content: string): string {
  const record = parseRecordContent(content);
  if (record === undefined) return content;

  const withoutFields = `${record.title}\n\n${record.document}`;
  const listedKinds = new Set(findSecrets(withoutFields).map(({ kind }) => kind));
  if (listedKinds.size === 0) return content;

  // The path is never part of the document, and the authors aren't if they come from a commit.
  const hasSeparateAuthors = record.authors.some((author) => !withoutFields.includes(author));
  const separateFields = hasSeparateAuthors ? ['Source', 'Authors'] : ['Source'];
  const repeatingFields = [...record.fields.keys()].filter((name) => !separateFields.includes(name));
  const withNewKinds = renderRecordFields(record, repeatingFields).filter((field) =>
    findSecrets(field).some(({ kind }) => !listedKinds.has(kind)),
  );
  return [withoutFields, ...withNewKinds, ...renderRecordFields(record, separateFields)].join('\n\n');
}

function listSecrets(content: string): readonly RawFinding[] {
  if (findSecret(content) === undefined) return [];

  const text = chooseScannedText(content);
  const lines = text.split('\n');
  return findSecrets(text).map(({ kind, line, isCtxToken }) => {
    const lineCount = kind.endsWith('private key') ? PRIVATE_KEY_LINES : 1;
    return {
      cause: 'secret',
      detail: kind,
      lineText: lines[line - 1] ?? '',
      text: lines.slice(line - 1, line - 1 + lineCount).join('\n'),
      isFinal: isCtxToken,
    };
  });
}

function listWithheldLines({ kind, text }: Candidate, withheld: WithheldText): readonly RawFinding[] {
  if (withheld.isEmpty) return [];
  const findings: RawFinding[] = [];

  /**
   * Adds a finding for each of the smallest parts that are withheld. It tries a passage's parts first, then the passage
   * as a whole, and its sentences only if the whole isn't withheld.
   * @param enclosing the reduced texts of the passages around this one
   * @returns whether the findings now cover the whole passage
   */
  const visit = (passage: ComparableText, enclosing: readonly string[]): boolean => {
    const { reduced, lineText, parts, sentences = [] } = passage;
    const arePartsCovered = parts.map((part) => visit(part, [...enclosing, reduced]));
    if (parts.length > 0 && arePartsCovered.every(Boolean)) return true;

    const found = withheld.find(reduced, kind === 'rule');
    if (found === undefined) {
      for (const sentence of sentences) visit(sentence, [...enclosing, reduced]);
      return false;
    }

    // Skip text that readers can see anyway. Check the enclosing passages too, because line breaks may differ.
    if ([reduced, ...enclosing].some((line) => withheld.isReadable(line))) return false;
    findings.push({ cause: found.cause, detail: found.source, text: reduced, lineText });
    return true;
  };

  for (const passage of listPassages(text)) visit(passage, []);
  return findings;
}

function addLineNumbers(findings: readonly RawFinding[], candidate: Candidate): readonly Finding[] {
  if (findings.length === 0) return [];
  const findLine = createLineFinder(candidate.readFile?.() ?? candidate.text);
  return findings.map(({ lineText, ...finding }) => ({ ...finding, line: findLine(lineText) }));
}

/** Lists every reason to hold the text back, so that a release lets nothing through unseen. */
export function findHolds(candidate: Candidate, withheld: WithheldText): readonly Finding[] {
  const withheldLines = listWithheldLines(candidate, withheld);
  const secrets = listSecrets(candidate.text);
  // Number the two lists separately. Otherwise, a line that is in both would be taken for two lines with the same text.
  return [...addLineNumbers(withheldLines, candidate), ...addLineNumbers(secrets, candidate)];
}
