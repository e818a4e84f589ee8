/** Lays out the lists below an entry's text, which no code host has. This module has no side effects. */

import { pluralize } from '../../../core/base/units';
import type { RelatedEntries } from '../../../core/client/catalog/catalog';
import type { EntryName } from '../../../core/model/entry/entry';
import { getStateLabel } from '../../../core/model/entry/stage';
import { escapeLine, toPlainTitle } from '../../../core/model/entry/untrusted-text';
import type { EntryReference } from '../../../core/model/lifecycle/references';
import type { ChainLink } from '../../../core/model/lifecycle/replacement-chain';
import { formatLabeledTitle } from '../../../core/reading/code-links/link-text';
import type { TextLinks } from '../../../core/reading/page/links';
import { buildHref, joinFacts, type PageSection } from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import type { CitingFile, CitingFiles } from './citing-files';

/** An entry that the shown entry refers to. */
export type LinkedEntry = EntryName & { readonly title: string; readonly number?: number | undefined };

export interface EntryLinks extends TextLinks {
  /** Returns `undefined` for an entry that the reader may not see. */
  readonly resolve?: (reference: EntryReference) => LinkedEntry | undefined;
  /** If absent, titles are shown without links. */
  readonly getHref?: (entry: LinkedEntry) => string;
}

export function buildTitleLink(entry: LinkedEntry, { getHref }: EntryLinks): PageNode {
  const title = element('bdi', {}, toPlainTitle(entry.title));
  return getHref === undefined ? title : buildHref(getHref(entry), title);
}

export interface PageRelations extends Omit<RelatedEntries, 'mentioned'> {
  readonly origin: string;
  readonly citing?: (CitingFiles & { readonly getHref: (file: CitingFile) => string }) | undefined;
}

const MAX_LISTED_ITEMS = 50;

export function formatDay(timestamp: string): string {
  const time = new Date(timestamp);
  if (Number.isNaN(time.getTime())) return 'no date';
  return time.toLocaleDateString('en-US', { dateStyle: 'medium', timeZone: 'UTC' });
}

/** @param start the first item to show, if not all of them fit */
function toList<T>(items: readonly T[], buildItem: (item: T, index: number) => PageNode[], start = 0): PageNode[] {
  const shown = items
    .slice(start, start + MAX_LISTED_ITEMS)
    .map((item, index) => joinFacts(buildItem(item, start + index)));
  const restCount = items.length - start - shown.length;

  const lines = start > 0 ? [`${start} earlier`, ...shown] : shown;
  if (restCount > 0) lines.push(`${restCount} more`);
  return lines;
}

function listChain(chain: readonly ChainLink[], links: EntryLinks): PageNode[] {
  const buildStep = (step: ChainLink, index: number): PageNode[] => {
    const { project: origin, stage, date, successors, isSelf } = step;
    const title = formatLabeledTitle(step);
    // A step needs no list of successors if its only one is the next step. After a split or before a merge, the order
    // doesn't show what replaced it.
    const isInLine = successors.length <= 1 && successors[0]?.id === chain[index + 1]?.id;
    const names = successors.map(({ label, title: name }) => label ?? toPlainTitle(name, 40)).join(', ');

    const parts = [
      isSelf ? element('strong', {}, toPlainTitle(title)) : buildTitleLink({ ...step, origin, title }, links),
    ];
    if (isInLine || names === '') parts.push(getStateLabel({ stage, successor: successors[0] }) ?? stage);
    else parts.push(`replaced by ${names}`);
    if (date !== '') parts.push(formatDay(date));
    return parts;
  };

  const selfIndex = chain.findIndex(({ isSelf }) => isSelf);
  const start = Math.max(0, Math.min(selfIndex - MAX_LISTED_ITEMS / 2, chain.length - MAX_LISTED_ITEMS));
  return toList(chain, buildStep, start);
}

function listCitingFiles({ files, problem, getHref }: NonNullable<PageRelations['citing']>): PageNode[] {
  const list = toList(files, (citing) => [
    buildHref(getHref(citing), escapeLine(citing.file), `Open line ${citing.line}`),
    citing.count === 1 ? `line ${citing.line}` : pluralize(citing.count, 'citation'),
  ]);
  return problem === undefined ? list : [...list, escapeLine(problem)];
}

export function listRelatedSections(relations: PageRelations | undefined, links: EntryLinks): PageSection[] {
  if (relations === undefined) return [];
  const { origin, chain, mentioning, citing } = relations;
  const mentions = toList(mentioning, (entry) => {
    const parts = [buildTitleLink({ ...entry, origin, title: formatLabeledTitle(entry) }, links)];
    if (entry.stage !== 'current') parts.push(getStateLabel(entry) ?? entry.stage);
    return parts;
  });

  // The banner already links to an obsolete entry's only successor. A record's list adds the numbers and dates.
  const [first] = chain;
  const isInBanner =
    chain.length === 2 && first?.isSelf === true && first.stage === 'obsolete' && first.label === undefined;
  const fileCount = citing?.files.length ?? 0;
  return [
    { title: 'Replacements', items: isInBanner ? [] : listChain(chain, links) },
    { title: 'Mentioned in', items: mentions },
    {
      title: 'Cited in code',
      items: citing === undefined ? [] : listCitingFiles(citing),
      shortcut: fileCount === 0 ? undefined : `Cited in ${pluralize(fileCount, 'file')}`,
    },
  ];
}
