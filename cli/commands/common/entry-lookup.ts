/** Finds the entry that a command works on. */

import path from 'node:path';
import { HubError, onHubError } from '../../../core/base/errors';
import { shellCommand } from '../../../core/base/shell-quote';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { findProject, type ProjectPaths } from '../../../core/client/project/project-directory';
import { requireReadableProject, requireSearchScope } from '../../../core/client/setup/reader-project';
import type { PagePlace } from '../../../core/documents/guides/guide';
import { type ParsedGuideLink, parseGuideLink } from '../../../core/documents/guides/guide-link';
import { isPage } from '../../../core/documents/guides/page-names';
import { userHome } from '../../../core/machine/files/platform';
import type { FoundEntry } from '../../../core/machine/lookup/find-entry';
import { getNoteNoun } from '../../../core/model/entry/notes';
import {
  describeRenumberedLink,
  type LinkedHub,
  listLinkIds,
  parseEntryLink,
} from '../../../core/model/protocol/entry-link';
import { parseGuideId, parseSectionReference } from '../../../core/reading/page/section-reference';
import { type EntryView, getNewestSequence } from '../../../core/reading/view/entry-view';
import { parseRecordReferences } from '../../../core/reading/view/record-reference';
import { createOncePrinter, createProgressPrinter, openCatalog } from '../../common/open-catalog';
import { createNoticePrinter, type JsonFlag, sanitizeLine } from '../../common/output';
import { requestQueryAccess } from '../../common/query-consent';
import { syncBeforeRead, warnIfNeverConnected } from '../../common/sync-before-read';
import type { CommandContext } from './command-context';
import type { ResolvedGuide } from './show-guide';

type IoContext = Pick<CommandContext, 'io'>;

interface LookupContext extends IoContext {
  /** See {@link syncBeforeRead}. */
  readonly willWrite?: boolean | undefined;
  readonly beforeSync?: ((paths: ProjectPaths) => Promise<void>) | undefined;
}

interface ResolvedEntry extends FoundEntry, Pick<PagePlace, 'heading'> {
  readonly catalog: Catalog;
}

export function createUnknownIdError(id: string): HubError {
  if (id.endsWith('/')) {
    const search = shellCommand`ctx search ${path.posix.basename(id)} --type guide`;
    return new HubError('bad_data', sanitizeLine(`"${id}" names a folder. To find its guides: ${search}`));
  }
  if (parseRecordReferences(id).some(({ number, project }) => number !== undefined && project === undefined)) {
    const advice = `For another project's ADR, put that project first: <project>/${id}`;
    return new HubError('bad_data', sanitizeLine(`No entry has the ID "${id}". ${advice}`));
  }
  // Words such as "rate limit" were probably meant as a search. Text with only the letters a to f could be part of an
  // ID.
  const isWords = /^\p{L}[\p{L} ]*$/u.test(id) && /[^a-f]/.test(id);
  const idAdvice = /^#?\d+$/.test(id)
    ? 'It may have been retracted, you may not have access to it, or this project\'s subscription may leave it out. See "ctx connection status".'
    : 'Run "ctx list" to see all IDs.';
  const advice = isWords ? `To find it by its text, run "ctx search ${id}".` : idAdvice;
  return new HubError('bad_data', `No entry has the ID "${sanitizeLine(id)}". ${advice}`);
}

/**
 * Throws a more helpful error if `12` may mean `ADR-12`. People call an ADR by its bare number, but ctx takes that for
 * a number on the hub.
 */
async function rejectRecordNumber(catalog: Catalog, reference: string): Promise<void> {
  if (!/^\d+$/.test(reference)) return;
  const { entries } = await catalog.list({ source: 'record' });
  const record = entries.find((entry) => entry.label?.endsWith(`-${Number(reference)}`));
  if (record === undefined) return;
  const name = await catalog.getShortId(record);
  throw new HubError('bad_data', `No entry has the ID "${reference}". For the ADR, use "${name}".`);
}

/** Throws a more helpful error for the number of a reply, a flag or an answer, which looks like an entry's. */
async function rejectNoteNumber(catalog: Catalog, reference: string): Promise<void> {
  const [, digits] = /^#?(\d{1,15})$/.exec(reference) ?? [];
  if (digits === undefined) return;
  const note = await catalog.findNote(Number(digits)).catch(onHubError(() => undefined));
  if (note === undefined) return;
  const advice = `That is the number of a note. Use the number of the entry that has this ${getNoteNoun(note)}.`;
  throw new HubError('bad_data', `No entry has the ID "${reference}". ${advice}`);
}

async function rejectUnknownId(catalog: Catalog, reference: string, { io }: IoContext): Promise<never> {
  await rejectRecordNumber(catalog, reference);
  await rejectNoteNumber(catalog, reference);
  await warnIfNeverConnected(catalog.paths, io);
  throw createUnknownIdError(reference);
}

/** Looks an entry up, and also among those that are for the user, but that the subscription leaves out. */
async function findEntry(
  catalog: Catalog,
  reference: string,
  { io, willWrite }: LookupContext,
): Promise<ResolvedEntry | undefined> {
  const [found] = await catalog.get([reference], { willWrite });
  // The replies on one of the project's own entries may be missing too.
  const unsubscribed = found?.entry.source === 'hub' ? undefined : await catalog.openUnsubscribed();
  if (unsubscribed === undefined) return found && { ...found, catalog };

  const warning = await (await import('../../../core/client/catalog/user-feed')).refreshUnsubscribed(catalog);
  if (found !== undefined) return { ...found, catalog };
  const [fetched] = await unsubscribed.get([reference]);
  if (fetched === undefined && warning !== undefined) createNoticePrinter(io)(warning);
  return fetched && { ...fetched, catalog: unsubscribed };
}

/**
 * Resolves any identifier that ctx prints: `12`, `#12`, an ID or part of one, `shop/019c`, `web/no-console` or
 * `rule:no-console`. Syncs first, and works outside a project.
 * @throws HubError `usage` if several entries match, `bad_data` if none does
 */
export async function resolveEntry(
  reference: string,
  { io, willWrite, beforeSync }: LookupContext,
): Promise<ResolvedEntry> {
  const paths = await requireReadableProject(io.cwd, io.env, createNoticePrinter(io));
  await beforeSync?.(paths);
  const reader = await syncBeforeRead(paths, io, { willWrite });
  const catalog = await openCatalog(paths, io, { reader, needsLineNumbers: true });
  return (await findEntry(catalog, reference, { io, willWrite })) ?? rejectUnknownId(catalog, reference, { io });
}

/** Returns a context whose current folder is a project that is connected to the link's hub. */
async function enterLinkedProject(link: Partial<LinkedHub>, { io }: IoContext): Promise<IoContext> {
  const { findLinkedProject } = await import('../../../core/client/catalog/entry-links');
  const currentProject = findProject(io.cwd, userHome(io.env));
  const { root } = await findLinkedProject(link, currentProject ? [currentProject] : [], io.env);
  return { io: { ...io, cwd: root } };
}

/** Reads a linked guide from the hub, even if the checkout has a guide with the same path. */
async function resolveGuideLink(link: ParsedGuideLink, flags: JsonFlag, context: IoContext): Promise<ResolvedGuide> {
  const { io } = await enterLinkedProject(link, context);
  const paths = await requireReadableProject(io.cwd, io.env, createNoticePrinter(io));
  const catalog = await openCatalog(paths, io, { reader: await syncBeforeRead(paths, io) });
  const access = await requestQueryAccess(catalog.reader, 'guide-search', flags, io);
  const { readHubGuide } = await import('../../../core/client/catalog/hub-guides');
  const guide = access && (await readHubGuide(access, `${link.project}/${link.path}`));
  if (guide === undefined) throw new HubError('bad_data', "This guide doesn't exist, or you don't have access to it.");
  return { catalog, guide: { ...guide, line: link.line, heading: link.heading } };
}

/** Like {@link resolveEntryOrLink}, but finds a guide if no entry has the name. Either may be followed by a heading. */
export async function resolveEntryOrGuide(
  reference: string,
  flags: JsonFlag,
  { io }: IoContext,
): Promise<ResolvedEntry | ResolvedGuide> {
  if (parseEntryLink(reference) !== undefined) return resolveEntryOrLink(reference, { io });
  const link = parseGuideLink(reference);
  if (link !== undefined) return resolveGuideLink(link, flags, { io });

  const onWarning = createOncePrinter(io);
  const { paths, noProjectError } = await requireSearchScope(io.cwd, io.env, onWarning);
  const options = { needsLineNumbers: true, onWarning, onProgress: createProgressPrinter(io) };
  const catalog = await openCatalog(paths, io, { ...options, reader: await syncBeforeRead(paths, io) });

  const findIfProject = async (id: string) =>
    noProjectError === undefined ? findEntry(catalog, id, { io }) : undefined;
  const section = parseSectionReference(reference);
  const inSection = section && (await findIfProject(section.page));
  if (inSection?.entry.path !== undefined) return { ...inSection, heading: section?.heading };
  const found = await findIfProject(reference);
  if (found !== undefined) return found;

  const { name, ...place } = parseGuideId(reference);
  const guide = await catalog.getGuide(name, () => requestQueryAccess(catalog.reader, 'guide-search', flags, io));
  if (guide !== undefined) return { catalog, guide: { ...guide, ...place } };

  if (isPage(name)) {
    await warnIfNeverConnected(catalog.paths, io);
    const message =
      'No guide has this path. ctx reads no page that Git ignores, and the hub has only those that a mirror publishes.';
    throw new HubError(noProjectError?.code ?? 'bad_data', message);
  }
  if (noProjectError !== undefined) throw noProjectError;
  return rejectUnknownId(catalog, reference, { io });
}

/** Like {@link resolveEntry}, but also accepts a link, which asks for the newest version on any joined hub. */
export async function resolveEntryOrLink(reference: string, context: LookupContext): Promise<ResolvedEntry> {
  const link = parseEntryLink(reference);
  if (link === undefined) return resolveEntry(reference, context);
  const resolved = await resolveEntry(String(link.sequence), {
    ...context,
    ...(await enterLinkedProject(link, context)),
  });
  const { id, first_id: firstId } = resolved.version ?? resolved.entry;
  const numbered = await resolved.catalog.getVersion(link.sequence);
  if (link.id !== undefined && ![id, firstId, ...(numbered ? listLinkIds(numbered) : [])].includes(link.id))
    throw new HubError('bad_data', describeRenumberedLink(link.sequence), { advice: `Try: ctx show ${link.id}` });
  return { ...resolved, version: undefined, heading: link.heading };
}

/**
 * Returns the number that a link to an entry uses.
 * @throws HubError `bad_data` if the entry isn't on the hub
 */
export function requireEntryNumber(entry: EntryView): number {
  const { id, share_state: state } = entry;
  const number = state === 'retracted' ? undefined : getNewestSequence(entry);
  if (number !== undefined) return number;
  const advice =
    state === 'pending' ? 'It is queued. To send it, run: ctx sync' : `To share it, run: ctx share --id ${id}`;
  throw new HubError('bad_data', `This entry isn't on the hub, so it has no link. ${sanitizeLine(advice)}`);
}
