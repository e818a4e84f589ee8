/** Formats the parts of a pull request's comment that are about the project's decisions. */

import { getStateLabel } from '../../model/entry/stage';
import { toPlainTitle, toSingleLine } from '../../model/entry/untrusted-text';
import { WORDING } from '../../model/entry/wording';
import { formatCodeSpan } from '../review/diff-relevance';
import { describeLogFinding, type LogFinding } from '../review/log-findings';
import type { EntryView } from '../view/entry-view';
import { type LinkedEntry, type ChangeLink, MAX_CHANGE_DECISIONS } from './file-links';
import { describeChangeLinks, formatLabeledTitle } from './link-text';

function formatSection(heading: string, items: readonly string[], count: number): string {
  const overflow = count === items.length ? '' : `\n${count - items.length} more: \`ctx review --diff\`\n`;
  return `**${heading}**\n\n${items.join('\n')}\n${overflow}`;
}

function describeState(entry: EntryView): string {
  const { stage, successor, isSuccessorRetired, flag } = entry;
  if (stage !== 'obsolete') return flag === undefined ? '' : ` is flagged as ${flag.kind}`;
  const state = ` is **${getStateLabel(entry) ?? stage}**`;
  if (successor === undefined) return state;
  const title = formatCodeSpan(toPlainTitle(successor.title));
  return `${state} by ${title}${isSuccessorRetired ? WORDING.retiredSince : ''}`;
}

/**
 * @param getLocation says where to read an entry
 * @returns an empty string if there are no decisions
 */
export function formatChangeDecisions(
  decisions: readonly LinkedEntry<ChangeLink>[],
  getLocation: (entry: EntryView) => string,
): string {
  if (decisions.length === 0) return '';
  const items = decisions.slice(0, MAX_CHANGE_DECISIONS).map(({ entry, links }) => {
    const title = formatCodeSpan(toPlainTitle(formatLabeledTitle(entry)));
    const state = describeState(entry);
    const reason = describeChangeLinks(links, formatCodeSpan);
    return `- ${title}${state}. ${reason} (${formatCodeSpan(getLocation(entry))})`;
  });
  return formatSection('Decisions about this change', items, decisions.length);
}

const MAX_LOG_FINDINGS = 20;

/** @returns an empty string if there are no findings */
export function formatLogFindings(findings: readonly LogFinding[]): string {
  if (findings.length === 0) return '';
  const quote = (text: string): string => formatCodeSpan(toSingleLine(text));
  const items = findings
    .slice(0, MAX_LOG_FINDINGS)
    .map(
      (finding) => `- Warning in ${quote(`${finding.file}:${finding.line}`)}: ${describeLogFinding(finding, quote)}`,
    );
  return formatSection('Decision log', items, findings.length);
}
