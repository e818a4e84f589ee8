/** `ctx show` for a guide. */

import type { ProgramIo } from '../../../core/base/program-io';
import type { Catalog } from '../../../core/client/catalog/catalog';
import {
  createGuideLink,
  findLaterVersion,
  findSourceUrl,
  loadCheckoutPages,
  loadHubPages,
} from '../../../core/client/catalog/guide-pages';
import { readQueryAccess } from '../../../core/client/catalog/query-access';
import { describeLaterVersion, NO_PAGES, toSearchableText } from '../../../core/documents/guides/guide';
import { DEPRECATED_NOTICE } from '../../../core/documents/guides/guide-facts';
import { toDocumentLine, toFileLine } from '../../../core/documents/guides/line-map';
import type { RequestedGuide } from '../../../core/integrations/agent/guide-results';
import type { GuideFacts } from '../../../core/model/protocol/guide-search';
import { createNoticePrinter, formatFieldLines, type JsonFlag, printResult, sanitizeBlock } from '../../common/output';
import { requestQueryAccess } from '../../common/query-consent';
import type { PagePart } from './page-part';

export interface ResolvedGuide {
  readonly guide: RequestedGuide;
  readonly catalog: Catalog;
}

async function selectGuidePart({ id, title, document, lineMap, line, heading }: RequestedGuide): Promise<PagePart> {
  if (heading === undefined && line === undefined) return { text: document };
  const { selectPagePart } = await import('./page-part');
  return selectPagePart(id, title, document, { heading, line: line && toDocumentLine(lineMap, line) });
}

async function formatHubGuide(guide: RequestedGuide): Promise<string> {
  const { formatFullGuide } = await import('../../../core/integrations/agent/guide-results');
  return formatFullGuide({ ...guide, line: undefined, heading: undefined });
}

const toFactFields = (facts: GuideFacts = {}) => ({
  warning: facts.deprecated && DEPRECATED_NOTICE,
  status: facts.status,
  owner: facts.owner,
  reviewed: facts.last_reviewed,
  review: facts.review_due
    ? `${facts.review_overdue ? 'overdue since' : 'due'} ${facts.review_due}`
    : facts.review_date,
});

export async function showGuide({ guide, catalog }: ResolvedGuide, options: JsonFlag, io: ProgramIo): Promise<void> {
  const { project, path, title, document, lineMap, changed, facts, origin } = guide;
  const access = await readQueryAccess(catalog.reader, io.env, 'guide-search');
  const checkout = origin === undefined ? await loadCheckoutPages(catalog) : NO_PAGES;
  const later = await findLaterVersion(guide, checkout, access);
  const laterVersionNotice = later && describeLaterVersion(later);
  const sourceUrl = findSourceUrl(guide, checkout);

  const part = await selectGuidePart(guide);
  const shown = { ...guide, document: part.text, ...toSearchableText({ ...guide, document: part.text }) };

  if (io.stdoutIsTty && options.json !== true) {
    const pages = origin === undefined ? checkout : await loadHubPages(access, origin);
    const { showGuideInTerminal } = await import('./show-in-terminal');
    const warning = [facts?.deprecated && DEPRECATED_NOTICE, laterVersionNotice].filter(Boolean).join(' ');
    const warnings = warning === '' ? [] : [warning];
    await showGuideInTerminal(shown, { catalog, pages, sourceUrl, warnings }, io);
  } else {
    const fields = formatFieldLines({ changed, source: sourceUrl, note: laterVersionNotice });
    const text =
      origin === undefined
        ? `${formatFieldLines({ type: 'guide', file: path, ...toFactFields(facts) })}${fields}\n${sanitizeBlock(shown.content)}\n`
        : (await formatHubGuide(shown)) + fields;
    const section = part.section && {
      title: part.section.title,
      anchor: part.section.anchor,
      line: toFileLine(lineMap, part.section.line),
      text: part.text,
    };
    const details = { changed, ...facts, source_url: sourceUrl, later_version: later?.changed, section };
    printResult(options, io, 'guide', { guide: { kind: 'guide', project, path, title, document, ...details } }, text);
  }

  if (part.notice !== undefined) io.stderr(`${part.notice}\n`);
}

export async function showGuideLink({ guide, catalog }: ResolvedGuide, options: JsonFlag, io: ProgramIo) {
  const { project, path, origin } = guide;
  const warn = createNoticePrinter(io);
  const part = await selectGuidePart(guide);
  if (guide.heading !== undefined && part.section === undefined && part.problem !== undefined) warn(part.problem);
  const heading = guide.heading && part.section?.anchor;
  const access = await requestQueryAccess(catalog.reader, 'guide-search', options, io);
  const checkout = origin === undefined ? await loadCheckoutPages(catalog) : NO_PAGES;
  const { link, text, notice } = await createGuideLink(catalog, { ...guide, heading }, checkout, access);
  if (notice !== undefined) warn(notice);
  printResult(options, io, 'guide_link', { project, path, link, text }, `${text}\n`);
}
