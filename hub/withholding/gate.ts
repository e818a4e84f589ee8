/**
 * The gate: the one place that decides whether something may be published without a person reviewing it. A mirror asks
 * it about entries, records, rules, guides and images, and the hub about what the share job in CI sends.
 *
 * A candidate is "held back" from readers if it has a "finding" (a possible secret or a withheld line, `scan-text.ts`)
 * or a "tie" to something withheld (`gate-ties.ts`), unless one of its `Exemptions` applies. "Withheld" means erased
 * (retracted or redacted) or hidden. A hold lasts until an edit ends it, or an operator "releases" it by its key.
 *
 * Invariants of this folder:
 * - The gate reads nothing but its input, and changes nothing.
 * - Erased text is remembered only as keyed hashes. Otherwise, the hub would keep what it was told to forget.
 * - Only a line's letters and digits are compared (`comparable-lines.ts`), so that reformatting doesn't bring it back.
 * - Every secret and withheld line in a document is listed, because an operator's release covers them all.
 * - No message repeats the text of a finding, because that may be the secret.
 * - Hubs store release keys, so the way that a key is computed must not change.
 */

import { sha256Hex } from '../../core/machine/files/sha256';
import type { Candidate, Exemptions, GuideCandidate, ImageCandidate, JobEntry, MirroredEntry } from './candidate';
import { describeFindings } from './describe-findings';
import { listBodyTies, listTies, type Tie } from './gate-ties';
import { toFindingKey } from './guide-releases';
import { type Finding, scanText } from './scan-text';
import type { WithheldText } from './withheld-text';

export interface Hold {
  readonly ties: readonly Tie[];
  /** Whether possible secrets are its only reasons. */
  readonly isOnlySecret: boolean;
  readonly message: string;
  /** The keys that release it, separated by spaces. Undefined if an operator can't release it. */
  readonly releaseKey: string | undefined;
}

export interface Verdict {
  /** Undefined if the candidate may go out. */
  readonly hold?: Hold;
  /** Set for an entry that goes out only because an operator has released it. */
  readonly isReleased?: true;
  /** For a guide that goes out, the withheld lines that it keeps. */
  readonly keptLines?: readonly string[];
}

const isLine = ({ cause }: Finding): boolean => cause !== 'secret';

function holdBack(ties: readonly Tie[], findings: readonly Finding[], releaseKey: string | undefined): Verdict {
  const message = [...new Set(ties.map((tie) => tie.message)), describeFindings(findings)].join(' ').trim();
  return { hold: { ties, isOnlySecret: ties.length === 0 && !findings.some(isLine), message, releaseKey } };
}

/** Leaves out the findings that don't count for this text, whatever an operator has released. */
function omitExemptFindings(all: readonly Finding[], exemptions: Exemptions): readonly Finding[] {
  let findings = all;
  if (exemptions.isAdoptionReport === true) findings = findings.filter((finding) => !isLine(finding));
  if (exemptions.staysHidden === true) findings = findings.filter(({ cause }) => cause !== 'hidden');
  if (exemptions.hasSharedSecrets === true) findings = findings.filter(isLine);
  if (exemptions.leavesSecretsToSender === true && !findings.some(isLine)) return [];
  return findings;
}

/** An entry has one key for all its reasons. */
function decideEntry(
  entry: MirroredEntry | JobEntry,
  ties: readonly Tie[],
  findings: readonly Finding[],
  exemptions: Exemptions,
): Verdict {
  if (ties.length === 0 && findings.length === 0) return {};

  // In a mirror, an edit or another withheld version changes the key, and so needs a new release.
  const withheldIds = ties.flatMap((tie) => tie.withheldIds ?? []);
  const key =
    entry.kind === 'job entry'
      ? entry.nameHold(findings.filter(isLine).map(({ text }) => text))
      : sha256Hex([...withheldIds, entry.source.text].join('\n')).slice(0, 32);
  return exemptions.isReleased?.(key) === true ? { isReleased: true } : holdBack(ties, findings, key);
}

/** A guide or an image has a key for each reason, so that an edit elsewhere in it needs no new release. */
function decideFile(
  file: GuideCandidate | ImageCandidate,
  allTies: readonly Tie[],
  allFindings: readonly Finding[],
  exemptions: Exemptions,
): Verdict {
  const isReleased = (key: string | undefined): boolean => key !== undefined && exemptions.isReleased?.(key) === true;
  const ties = allTies.filter((tie) => !isReleased(tie.releaseKey));

  // Kept lines aren't excused until the redactions are released, because one of those lines may have been the reason.
  const mayKeepLines = !ties.some(({ cause }) => cause === 'redacted_path');
  const isKept = (finding: Finding): boolean =>
    mayKeepLines && isLine(finding) && exemptions.keepsLine?.(finding.text) === true;

  const redactions = file.kind === 'guide' ? file.holds : [];
  const toKey = (finding: Finding): string => toFindingKey(file.path, redactions, finding);
  // A redaction cancels every earlier release.
  const mayBeReleased = redactions.length === 0 && allFindings.length > 0;
  const formerlyReleased = new Set(mayBeReleased ? exemptions.listFormerlyReleased?.(allFindings) : []);
  const isExcused = (finding: Finding): boolean =>
    isReleased(toKey(finding)) || formerlyReleased.has(finding) || isKept(finding);
  const findings = allFindings.filter((finding) => finding.isFinal === true || !isExcused(finding));

  if (ties.length === 0 && findings.length === 0)
    return { keptLines: allFindings.filter(isKept).map(({ text }) => text) };
  // Nobody can release a ctx token.
  if (findings.some(({ isFinal }) => isFinal)) return holdBack(ties, findings, undefined);
  const keys = new Set([...ties.map((tie) => tie.releaseKey), ...findings.map(toKey)]);
  return holdBack(ties, findings, [...keys].join(' '));
}

export function askGate(candidate: Candidate, withheld: WithheldText): Verdict {
  const exemptions = candidate.exemptions ?? {};
  if (exemptions.isDuplicate === true) return {};

  const ties = listTies(candidate, withheld);
  if (ties.some(({ isFinal }) => isFinal)) return holdBack(ties, [], undefined);
  if (candidate.kind === 'page') return {};

  const scanned = candidate.source === undefined ? [] : scanText(candidate.source, withheld);
  const findings = omitExemptFindings(scanned, exemptions);
  if (candidate.kind === 'guide' || candidate.kind === 'image')
    return decideFile(candidate, ties, findings, exemptions);

  // The entrance compares the bodies that the share job sends.
  const needsBody = candidate.kind === 'mirrored entry' && ties.length === 0 && !findings.some(isLine);
  return decideEntry(candidate, needsBody ? listBodyTies(candidate, exemptions, withheld) : ties, findings, exemptions);
}
