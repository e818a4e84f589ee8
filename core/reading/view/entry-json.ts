/**
 * The released JSON of an entry (docs/reference/protocol/command-output.md#command-output). Each serializer names its
 * fields, so a new field of `EntryView` becomes public only when it is added here.
 */

import type { EntryNotes, Note } from '../../model/entry/notes';
import type { NewerVersion } from '../../model/entry/share-state';
import type { LifecycleFields, StagedEntry, VersionText } from '../../model/entry/stage';
import { type Standing, toStanding } from '../../model/entry/standing';
import { getDeclaredStage } from '../../model/entry/status';
import { parseRecordContent } from '../../model/fields/record-content';
import type { EntryView, ReceivedView } from './entry-view';

export function pickLifecycleFields(entry: LifecycleFields): LifecycleFields {
  const { stage, number, first_id, author, imported, edited, merged, draft, successor, conflicts_with } = entry;
  const { archived, held, forgotten, doubt, rejection, retired_by } = entry;
  return {
    stage,
    number,
    first_id,
    author,
    imported,
    edited,
    merged,
    draft,
    successor,
    conflicts_with,
    archived,
    held,
    forgotten,
    doubt,
    rejection,
    retired_by,
    by_agent: entry.by_agent,
    outcome: entry.outcome,
    done_by: entry.done_by,
  };
}

interface ReleasedText extends Omit<VersionText, 'declaredStage'> {
  readonly standing: Standing;
}

const toTextJson = ({ title, content, declaredStage }: VersionText): ReleasedText => ({
  title,
  content,
  standing: toStanding(declaredStage),
});

/** Serializes `newer_version`. */
export function toNewerVersionJson(version: NewerVersion | undefined): object | undefined {
  if (version === undefined) return undefined;
  const { id, sequence, client, received_at, merged, revertedTo, draft, declaredStage, title, content } = version;
  const standing = declaredStage && toStanding(declaredStage);
  return { id, sequence, client, received_at, merged, reverted_to: revertedTo, draft, standing, title, content };
}

/**
 * Returns an entry's text as released JSON has it. An `EntryView` has the accepted text, and a draft in `proposed`. The
 * JSON has the draft's text in its main fields, and the accepted one in `counted`. In a mirrored project, the JSON is
 * arranged like the view.
 */
export function toReleasedText(
  entry: StagedEntry & Pick<LifecycleFields, 'proposed' | 'mirrored'> & { readonly title: string },
): ReleasedText & { readonly counted?: ReleasedText; readonly proposed?: ReleasedText } {
  const text = toTextJson({ title: entry.title, content: entry.content, declaredStage: getDeclaredStage(entry) });
  if (entry.proposed === undefined) return text;
  const proposed = toTextJson(entry.proposed);
  return entry.mirrored === true ? { ...text, proposed } : { ...proposed, counted: text };
}

function toRecordJson({ label, path, authors, content }: EntryView): object {
  return { label, path, authors, document: parseRecordContent(content)?.document };
}

/** Serializes an entry for `ctx list`, `show`, `search` and `review`. */
export function toEntryJson(entry: EntryView): object {
  const { source, id, name, type, kind, date, file, line, tags, section, state, rule, shared_as } = entry;
  const { origin, client, sequence, received_at, clock_skew_ms, supersedes, superseded_by } = entry;
  const { flag, replaced_for, share_state, newer_version } = entry;
  return {
    source,
    id,
    name,
    type,
    kind,
    ...toReleasedText(entry),
    date,
    file,
    line,
    tags,
    section,
    state,
    rule,
    shared_as,
    origin,
    client,
    sequence,
    received_at,
    clock_skew_ms,
    supersedes,
    superseded_by,
    flag,
    reply_count: entry.reply_count,
    tally: entry.tally,
    replaced_for,
    share_state,
    newer_version: toNewerVersionJson(newer_version),
    changed_source: entry.changed_source,
    ...pickLifecycleFields(entry),
    ...toRecordJson(entry),
  };
}

/** Serializes an entry for `ctx feed`. */
export function toFeedJson(entry: ReceivedView, unread: boolean, needsUpdate: boolean): object {
  const { id, type, kind, origin, client, sequence, supersedes, predecessors, flag, received_at, clock_skew_ms } =
    entry;
  return {
    id,
    type,
    kind,
    origin,
    client,
    sequence,
    ...toReleasedText(entry),
    supersedes,
    news_at: entry.news?.at,
    replaces: predecessors.map((predecessor) => predecessor.sequence),
    flag,
    event: entry.news?.event,
    reply_count: entry.reply_count,
    tally: entry.tally,
    received_at,
    clock_skew_ms,
    unread,
    needs_update: needsUpdate,
    ...pickLifecycleFields(entry),
    ...toRecordJson(entry),
  };
}

/** Serializes an open flag for `ctx feed` and `ctx status`. */
export function toFlagJson(entry: ReceivedView & EntryNotes): object {
  const { id, type, kind, origin, sequence, title, flag } = entry;
  return { id, type, kind, origin, sequence, title, flag, ...toNotesJson(entry) };
}

/** Serializes an entry's flags and answers. An answer's kind is `none`, as in `ctx flag`. */
export function toNotesJson({ notes, omitted }: EntryNotes): object {
  if (notes.length === 0) return {};
  return {
    notes: notes.map(({ sequence, kind, client, at, text, isOpen }) => ({
      sequence: sequence || undefined,
      kind: kind === 'unflagged' ? 'none' : kind,
      client,
      at: at || undefined,
      text,
      open: isOpen,
    })),
    omitted_notes: omitted,
  };
}

export const toReplyJson = ({ sequence, client, at, text, format, stance }: Note): object => ({
  sequence,
  client,
  at,
  text,
  format,
  stance,
});

export function toRepliesJson({ notes, omitted }: EntryNotes): object {
  return notes.length === 0 ? {} : { replies: notes.map(toReplyJson), omitted_replies: omitted };
}
