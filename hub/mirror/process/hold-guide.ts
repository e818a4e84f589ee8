/** Applies the operator's holds and releases to what `findHolds` finds in a guide. */

import { readGitBlobs } from '../../../core/git/changes';
import { readBlobSizes } from '../../../core/git/committed-tree';
import { type Guide, toSearchableText } from '../../../core/guides/guide';
import { MAX_GUIDE_BYTES } from '../../../core/guides/limits';
import { parseGuide } from '../../../core/guides/parse-guide';
import { decodeSource } from '../../../core/records/formats/source-text';
import type { GuideHold } from '../../state/guide-holds';
import { listComparableLines } from '../../withholding/comparable-lines';
import { describeFindings } from '../../withholding/describe-findings';
import { type Remembered, toKeptLine } from '../../withholding/erased-hashes';
import { type Finding, findHolds } from '../../withholding/find-holds';
import { isReleasedHold, toPathReleaseKey, toReleaseKey } from '../../withholding/guide-releases';
import { addReleaseAdvice } from '../../withholding/release-command';
import { type GuideRequest, type HeldGuide, WITHHELD } from '../messages';
import type { PassFacts } from './guide-sources';
import { tryRead } from './tip-files';

export interface ChangedGuide {
  readonly guide: Guide;
  readonly bytes: Buffer;
  /** Those of its path, or of one that it had. */
  readonly redactions: readonly GuideHold[];
}

const getText = (guide: Guide): string => toSearchableText(guide).content;

/** @returns undefined if readers don't have the guide, or the clone has lost that version */
async function readPublished(clone: string, path: string, { hashes }: GuideRequest): Promise<Guide | undefined> {
  const [, blob] = hashes.get(path)?.split(' ') ?? [];
  if (blob === undefined || !(await readBlobSizes(clone, [blob])).has(blob)) return undefined;
  for await (const { bytes } of readGitBlobs(clone, [blob], MAX_GUIDE_BYTES))
    return tryRead(
      () => parseGuide(path, bytes),
      () => undefined,
    );
  return undefined;
}

/** A published guide keeps the lines that it had at an erasure, until an edit removes them. */
async function createKeptTest(
  { guide: { path }, redactions }: ChangedGuide,
  { request, withheld }: PassFacts,
  known: GuideRequest,
): Promise<(line: string) => boolean> {
  const published = await readPublished(request.clone, path, known);
  if (published !== undefined) {
    const lines = new Set(listComparableLines(getText(published)));
    return (line) => lines.has(line);
  }
  // The index is disposable, so the erasure has stored these lines too.
  const isTextLost = known.hashes.size === 0 || known.hashes.has(path);
  return (line) => isTextLost && redactions.length === 0 && withheld.erased.has(toKeptLine(path, line));
}

/** A page without a heading gets its title from its name, so a renamed one is also read under the redacted name. */
function isUncleaned({ guide, bytes, redactions }: ChangedGuide, { withheld }: PassFacts): boolean {
  const readAs = (path: string): Guide | undefined =>
    tryRead(
      () => (path === guide.path ? guide : parseGuide(path, bytes)),
      () => undefined,
    );
  const paths = redactions.length === 0 ? [] : [...new Set([guide.path, ...redactions.map(({ path }) => path)])];
  return paths.flatMap((path) => readAs(path) ?? []).some((page) => withheld.erased.has(`page ${getText(page)}`));
}

/** Version 0.9.0 had one key for all of a guide's erased lines, and one for its whole text if that had a secret. */
function createFormerReleaseTest(
  { guide: { path }, bytes, redactions }: ChangedGuide,
  findings: readonly Finding[],
  allowed: ReadonlySet<string>,
): (finding: Finding) => boolean {
  if (allowed.size === 0 || redactions.length > 0) return () => false;
  const former = parseGuide(path, bytes, true);
  const formerText = former === undefined ? '' : getText(former);
  const lines = findings.filter(({ cause }) => cause !== 'secret').map(({ text }) => text);
  const hasLineRelease = allowed.has(toReleaseKey(path, lines.join('\n')));
  const hasSecretRelease = allowed.has(toReleaseKey(path, formerText));
  // It didn't read the description, so its release doesn't cover a secret there.
  return ({ cause, text }) =>
    cause === 'secret' ? hasSecretRelease && formerText.includes(text.split('\n', 1).join()) : hasLineRelease;
}

/**
 * @param kept receives the lines that the guide keeps, if the hub hasn't stored those
 * @returns undefined if the guide may be published
 */
export async function findGuideHold(
  changed: ChangedGuide,
  facts: PassFacts,
  known: GuideRequest,
  kept: Remembered[],
): Promise<HeldGuide | undefined> {
  const { guide, bytes, redactions } = changed;
  const { request, withheld } = facts;
  const file = guide.path;
  const text = getText(guide);
  if (isUncleaned(changed, facts))
    return { file, reason: WITHHELD, message: 'It was redacted. Once it is cleaned, an operator can release it.' };
  const findings = findHolds({ kind: 'guide', text, readFile: () => decodeSource(bytes) }, withheld);
  if (findings.length === 0 && redactions.length === 0) return undefined;

  const allowed = new Set(request.allowed);
  const redactionTimes = redactions.map(({ at }) => at).join();
  const toKey = ({ cause, text: covered }: Finding): string =>
    toReleaseKey(file, `\0${cause === 'secret' ? 'secret' : 'line'} ${redactionTimes}\n${covered}`);
  const isKept = await createKeptTest(changed, facts, known);
  const keptLines = findings.filter((finding) => finding.cause !== 'secret' && isKept(finding.text));
  kept.push(...keptLines.map((finding) => toKeptLine(file, finding.text)).filter((line) => !withheld.erased.has(line)));
  const wasReleased = createFormerReleaseTest(changed, findings, allowed);
  const isExcused = (finding: Finding): boolean =>
    allowed.has(toKey(finding)) || wasReleased(finding) || keptLines.includes(finding);
  const open = findings.filter((finding) => finding.isFinal === true || !isExcused(finding));
  // If the hub doesn't know what was redacted, every version needs a release.
  const isUnknown = redactions.some(({ hasErasedLines }) => hasErasedLines !== true);
  const textKeys = isUnknown ? [toReleaseKey(file, `\0text ${redactionTimes}\n${text}`)] : [];
  const closed = redactions.filter((hold) => !isReleasedHold(hold, request.allowed));
  const redactionKeys = [...closed.map(toPathReleaseKey), ...textKeys.filter((key) => !allowed.has(key))];
  if (open.length + redactionKeys.length === 0) return undefined;

  const isRedacted = redactionKeys.length > 0;
  const reason = isRedacted || open.some(({ cause }) => cause !== 'secret') ? WITHHELD : 'secret';
  const redactionNote = isUnknown
    ? "It was redacted, and the hub can't tell whether it was cleaned."
    : 'It was redacted.';
  const problem = [isRedacted ? redactionNote : '', describeFindings(open)].join(' ').trim();
  if (open.some(({ isFinal }) => isFinal)) return { file, reason, message: problem, isWaiting: !isRedacted };
  const key = [...new Set([...redactionKeys, ...open.map(toKey)])].join(' ');
  const message = addReleaseAdvice(problem, request.settings.project, file, key);
  return { file, reason, message, key, isWaiting: !isRedacted };
}
