/**
 * The part of the gate that lists a text's "findings": its possible secrets, and its lines that were erased or hidden
 * earlier. `gate.ts` decides which of them hold the text back.
 */

import { parseRecordContent, renderRecordFields } from '../../core/model/fields/record-content';
import { findSecret, findSecrets } from '../../core/model/protocol/secret-scanner';
import { listPassages, type ComparableText } from './comparable-lines';
import { createLineFinder } from './line-finder';
import type { WithheldText } from './withheld-text';

export interface SourceText {
  /** An entry's content, or a guide's title and document. */
  readonly text: string;
  /** Of the erased lines, only those that an operator erased apply to a rule. See `WithheldText.find`. */
  readonly isRule?: boolean;
  /** Returns the text in another stored form, if that differs. Its withheld lines count too. */
  readonly readFormerText?: () => string | undefined;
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

function listWithheldLines({ text, isRule = false }: SourceText, withheld: WithheldText): readonly RawFinding[] {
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

    const found = withheld.find(reduced, isRule);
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

function addLineNumbers(findings: readonly RawFinding[], source: SourceText): readonly Finding[] {
  if (findings.length === 0) return [];
  const findLine = createLineFinder(source.readFile?.() ?? source.text);
  return findings.map(({ lineText, ...finding }) => ({ ...finding, line: findLine(lineText) }));
}

function listFindings(source: SourceText, withheld: WithheldText): readonly Finding[] {
  // Number the two lists separately. Otherwise, a line that is in both would be taken for two lines with the same text.
  const lines = addLineNumbers(listWithheldLines(source, withheld), source);
  const findings = [...lines, ...addLineNumbers(listSecrets(source.text), source)];

  const formerText = withheld.isEmpty ? undefined : source.readFormerText?.();
  if (formerText === undefined) return findings;

  const foundTexts = new Set(findings.map(({ text }) => text));
  const formerLines = addLineNumbers(listWithheldLines({ ...source, text: formerText }, withheld), source);
  return [...findings, ...formerLines.filter(({ text }) => !foundTexts.has(text))];
}

/** Each text's last scan. A repository can have one large SVG under thousands of paths, each of which is a candidate. */
const scans = new WeakMap<SourceText, { readonly withheld: WithheldText; readonly findings: readonly Finding[] }>();

/** Lists all of a text's findings, so that a release lets nothing through unseen. */
export function scanText(source: SourceText, withheld: WithheldText): readonly Finding[] {
  const scan = scans.get(source);
  if (scan?.withheld === withheld) return scan.findings;

  const findings = listFindings(source, withheld);
  scans.set(source, { withheld, findings });
  return findings;
}
