/** The fields that readers get for an entry, as docs/reference/protocol/command-output.md describes them. */

import assert from 'node:assert/strict';
import type { StoredEntry } from '../../../../../core/model/entry/entry';
import { describeVersion, Lifecycles } from '../../../../../core/model/lifecycle/lifecycle';
import { createEntryTest, type EntryQuery } from '../../../../../core/reading/view/entry-query';
import {
  buildEntryView,
  type EntryView,
  type FileEntry,
  getShortName,
  isReliable,
  type ShareFacts,
  toFileVersion,
  type VersionFacts,
} from '../../../../../core/reading/view/entry-view';

const RAIL = 'By rail\n\nIt is cheap.';
const TRAM = 'By tram\n\nIt is near.';
const RETIRED = `${RAIL}\n\n**Status**: Retired on 2026-03-02`;
const PROPOSAL = `${RAIL}\n\n**Status**: Proposed`;
const RECORD = [
  'By rail',
  '**Record**: ADR-41',
  '**Date**: 2020-05-06',
  '**Authors**: Grace Hopper; Alan Turing',
  '**Document**:\n> # By rail',
  '**Source**: docs/adr/0041-rail.md',
].join('\n\n');
const FLAG = { kind: 'wrong', client: 'eve@web', reason: 'Too slow' } as const;
const RULE = { file: '.context/rules/rail.md', isFollowed: false };

/** The hub's log. Line N has the number N and arrived on March N. The first line is the entry under test. */
type Log = readonly Partial<StoredEntry>[];

const FIRST = { id: 'rail' };
const EDIT = { id: 'rail.2', supersedes: 'rail', client: 'bob@desk', content: TRAM };
const REPLACEMENT = { id: 'air', content: 'By air\n\n**Replaces**: (rail)' };
const OTHERS_REPLACEMENT = { id: 'air', origin: 'web', content: 'By air\n\n**Replaces**: (shop/rail)' };
const DRAFT = { meta: { draft: 'ideas' } };

function readLog(log: Log) {
  const chains: [StoredEntry, ...StoredEntry[]][] = [];
  const findChain = (id: string | undefined) => chains.find((chain) => chain.some((version) => version.id === id));
  for (const [index, fields] of log.entries()) {
    const time = `2026-03-0${index + 1}T09:00:00.000Z`;
    const defaults = {
      id: '',
      type: 'decision',
      origin: 'shop',
      client: 'ada@laptop',
      content: RAIL,
      digest: '',
    } as const;
    const version = { ...defaults, sequence: index + 1, timestamp: time, received_at: time, ...fields };
    const chain = findChain(version.supersedes);
    if (chain === undefined) chains.push([version]);
    else chain.push(version);
  }
  return {
    chains,
    lifecycles: new Lifecycles({ findVersions: ({ id }) => findChain(id), listClaimants: () => chains }),
  };
}

type OtherFacts = Partial<Omit<VersionFacts, 'version' | 'lifecycle'>>;

/**
 * Builds the view of a reader who has no file for the entry.
 * @param id the version, by default the newest
 */
function received(log: Log, { id, ...facts }: OtherFacts & { id?: string } = {}): EntryView {
  const { chains, lifecycles } = readLog(log);
  const version =
    (id === undefined ? chains[0]?.at(-1) : chains.flat().find((line) => line.id === id)) ?? assert.fail(id);
  const lifecycle = lifecycles.find(version) ?? assert.fail(id);
  return buildEntryView({ version, lifecycle, predecessors: lifecycles.listPredecessors(lifecycle), ...facts });
}

/** Builds the view of a reader whose files have the entry. */
function local(
  log: Log,
  share: Partial<ShareFacts>,
  fields: Partial<FileEntry> = {},
  facts: OtherFacts = {},
): EntryView {
  const {
    chains: [versions],
    lifecycles,
  } = readLog(log);
  const text = { id: 'rail', type: 'decision', title: 'By rail', content: RAIL, declaredStage: 'current' } as const;
  const file = { ...text, date: undefined, tags: [], file: 'DECISIONS.md', line: 3, ...fields };
  return buildEntryView({
    ...facts,
    file,
    lifecycle: describeVersion(toFileVersion(file, 'shop')),
    shared: versions && lifecycles.describe(versions),
    share: { state: 'local', versions: versions ?? [], ...share },
  });
}

/** The fields to check, and the results of `getShortName` and `isReliable`. */
type Expected = { readonly [Name in keyof EntryView]?: unknown } & { shortName?: string; isReliable?: boolean };

const SHARED = { state: 'shared' } as const;
const AIR = { project: 'shop', id: 'air', type: 'decision', number: 2, title: 'By air' };
const NEWER_VERSION = { id: 'rail.2', sequence: 2, content: TRAM };
const draftBy = (client: string) => ({ client, branch: 'ideas', url: undefined });

const RECEIVED: Readonly<Record<string, readonly [() => EntryView, Expected]>> = {
  'a first version': [
    () => received([FIRST]),
    {
      source: 'hub',
      title: 'By rail',
      stage: 'current',
      author: 'ada@laptop',
      edited: undefined,
      date: '2026-03-01',
      shortName: '#1',
      isReliable: true,
    },
  ],
  'an edit keeps the number and the author': [
    () => received([FIRST, EDIT]),
    {
      content: TRAM,
      number: 1,
      sequence: 2,
      first_id: 'rail',
      author: 'ada@laptop',
      edited: { client: 'bob@desk', at: '2026-03-02T09:00:00.000Z' },
    },
  ],
  'an earlier version keeps its text': [
    () => received([FIRST, EDIT], { id: 'rail' }),
    { content: RAIL, superseded_by: 'rail.2', edited: undefined, isReliable: false },
  ],
  'an edit without its first version has no author': [() => received([EDIT]), { author: undefined }],
  'a proposal': [() => received([{ ...FIRST, content: PROPOSAL }]), { stage: 'proposed', isReliable: false }],
  'a retirement': [
    () => received([FIRST, { ...EDIT, content: RETIRED }]),
    { stage: 'obsolete', declaredStage: 'obsolete', isReliable: false },
  ],
  'a draft': [
    () => received([{ ...FIRST, ...DRAFT }]),
    { stage: 'draft', draft: draftBy('ada@laptop'), isReliable: false },
  ],
  'a draft edit leaves the text that counts': [
    () => received([FIRST, { ...EDIT, ...DRAFT }]),
    {
      title: 'By rail',
      stage: 'current',
      draft: draftBy('bob@desk'),
      proposed: { title: 'By tram', content: TRAM, declaredStage: 'current' },
      isReliable: true,
    },
  ],
  'a draft retirement leaves the stage and the flag': [
    () => received([FIRST, { ...EDIT, ...DRAFT, content: RETIRED }], { flag: FLAG }),
    { stage: 'current', declaredStage: 'current', flag: FLAG, isReliable: false },
  ],
  'a merged draft': [
    () =>
      received([
        { ...FIRST, ...DRAFT },
        { ...EDIT, content: RAIL },
      ]),
    { stage: 'current', merged: true, draft: undefined, edited: undefined },
  ],
  'a replaced entry': [
    () => received([FIRST, REPLACEMENT]),
    { stage: 'obsolete', successor: AIR, replaced_for: undefined },
  ],
  'a replacement': [
    () => received([FIRST, EDIT, REPLACEMENT], { id: 'air' }),
    { stage: 'current', predecessors: [{ number: 1, sequence: 2 }] },
  ],
  "another project's replacement applies only there": [
    () => received([FIRST, OTHERS_REPLACEMENT]),
    {
      stage: 'current',
      replaced_for: [{ project: 'web', date: '2026-03-02', id: 'air', type: 'decision', title: 'By air' }],
    },
  ],
  'an archived project keeps its stages': [
    () => received([FIRST], { isProjectArchived: true }),
    { archived: true, stage: 'current', isReliable: false },
  ],
  'a clock that is five minutes ahead': [
    () => received([{ ...FIRST, timestamp: '2026-03-01T09:05:00Z' }]),
    { clock_skew_ms: undefined },
  ],
  'a clock that is an hour ahead': [
    () => received([{ ...FIRST, timestamp: '2026-03-01T10:00:00Z' }]),
    { clock_skew_ms: 3_600_000, createdAt: '2026-03-01T09:00:00.000Z' },
  ],
  'an entry that was deleted here': [
    () => received([FIRST], { share: { state: 'deleted', versions: [] } }),
    { content: RAIL, share_state: 'deleted', isReliable: false },
  ],
  "another project's ADR": [
    () => received([{ ...FIRST, origin: 'web', content: RECORD }]),
    {
      path: 'docs/adr/0041-rail.md',
      date: '2020-05-06',
      authors: ['Grace Hopper', 'Alan Turing'],
      shortName: 'web/ADR-41',
    },
  ],
  "an edit in the checkout changes an ADR's text, but not its stage": [
    () => received([FIRST], { inCheckout: { editedContent: RETIRED } }),
    { content: RETIRED, stage: 'current', isRecord: true },
  ],
};

const LOCAL: typeof RECEIVED = {
  'an unshared entry': [
    () => local([], {}),
    {
      source: 'local',
      stage: 'current',
      shared_as: undefined,
      createdAt: undefined,
      shortName: 'rail',
      isReliable: true,
    },
  ],
  'a pending entry has no number': [
    () => local([], { state: 'pending', versions: [{ id: 'rail' }] }),
    { share_state: 'pending', number: undefined, shared_as: undefined },
  ],
  'a shared entry has the number of its first version': [
    () => local([FIRST, EDIT], SHARED, { content: TRAM }),
    { number: 1, first_id: 'rail', shared_as: [1, 2], author: 'ada@laptop', shortName: '#1' },
  ],
  'a retracted entry is still known by its number': [
    () => local([], { state: 'retracted', versions: [{ id: 'rail', sequence: 4, redacted: true }] }),
    { content: RAIL, number: undefined, shortName: '#4' },
  ],
  'a version that was never received has no number': [
    () => local([], { state: 'retracted', versions: [{ id: 'rail', sequence: 0, redacted: true }] }),
    { shared_as: undefined, shortName: 'rail' },
  ],
  "a newer version never replaces the file's text": [
    () => local([FIRST, EDIT], { state: 'behind', newerVersion: NEWER_VERSION }),
    { title: 'By rail', content: RAIL, share_state: 'behind', newer_version: NEWER_VERSION },
  ],
  "a teammate's retirement leaves the file's status": [
    () =>
      local([FIRST, { ...EDIT, content: RETIRED }], {
        state: 'behind',
        newerVersion: { ...NEWER_VERSION, declaredStage: 'obsolete' },
      }),
    { stage: 'current', declaredStage: 'current', isReliable: false },
  ],
  'an unshared retirement': [
    () => local([FIRST], { state: 'edited' }, { content: RETIRED, declaredStage: 'obsolete' }),
    { stage: 'obsolete' },
  ],
  'a proposal': [() => local([], {}, { content: PROPOSAL, declaredStage: 'proposed' }), { stage: 'proposed' }],
  'a flagged entry': [
    () => local([FIRST], SHARED, {}, { flag: FLAG }),
    { stage: 'current', flag: FLAG, isReliable: false },
  ],
  'a shared replacement makes an unchanged file obsolete': [
    () => local([FIRST, REPLACEMENT], SHARED),
    { stage: 'obsolete', declaredStage: 'current', successor: AIR },
  ],
  'a shared replacement leaves an edited file current': [
    () => local([FIRST, REPLACEMENT], { state: 'edited' }),
    { stage: 'current', successor: undefined },
  ],
  'a draft applies on its own branch': [
    () => local([{ ...FIRST, ...DRAFT }], SHARED),
    { stage: 'current', draft: draftBy('ada@laptop') },
  ],
  "another branch's draft isn't the file's": [
    () => local([FIRST, { ...EDIT, ...DRAFT }], { state: 'behind' }),
    { title: 'By rail', stage: 'current', draft: undefined, proposed: undefined },
  ],
  'a mirrored entry shows the draft that follows it': [
    () => local([FIRST, { ...EDIT, ...DRAFT }], { ...SHARED, isMirrored: true }),
    { mirrored: true, content: RAIL, proposed: { title: 'By tram', content: TRAM, declaredStage: 'current' } },
  ],
  'an open task': [() => local([], {}, { type: 'task', state: 'open' }), { kind: 'task', stage: 'current' }],
  'a finished task': [() => local([], {}, { type: 'task', state: 'done' }), { stage: 'obsolete' }],
  'a rule stays in effect if its project is archived': [
    () => local([], {}, { type: 'convention', rule: RULE }, { isProjectArchived: true }),
    { kind: 'rule', archived: undefined, isReliable: true },
  ],
  'an unshared ADR': [
    () => local([], {}, { content: RECORD, isRecord: true }),
    { source: 'record', date: '2020-05-06', shortName: 'ADR-41' },
  ],
  'a shared ADR': [
    () => local([FIRST], SHARED, { content: RECORD, isRecord: true }),
    { source: 'local', number: 1, shortName: 'ADR-41' },
  ],
  "an ADR that the mirror doesn't have": [
    () => local([], {}, { content: RECORD, isRecord: true, isMissingFromMirror: true }),
    { stage: 'draft' },
  ],
  "a shared entry has its readers' time in every time zone": [
    () => local([FIRST], SHARED, { date: '2026-03-01-230000' }),
    { date: '2026-03-01-230000', createdAt: '2026-03-01T09:00:00.000Z' },
  ],
  'an undated entry has the time in its ID': [
    () => local([], {}, { id: '017f22e2-79b0-7cc3-98c4-dc0c0c07398f' }),
    { createdAt: '2022-02-22T19:22:22.000Z' },
  ],
};

for (const [source, rows] of Object.entries({ received: RECEIVED, local: LOCAL }))
  describe(`the view of a ${source} entry`, () => {
    for (const [title, [build, expected]] of Object.entries(rows))
      it(title, () => {
        const view = build();
        const actual: Record<string, unknown> = {
          ...view,
          shortName: getShortName(view, 'shop'),
          isReliable: isReliable(view),
        };
        assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, actual[name]])), expected);
      });
  });

const QUERIES: readonly (readonly [EntryQuery, string])[] = [
  [{}, 'own rule retired record'],
  [{ includesEarlierVersions: true }, 'own rule retired earlier record'],
  [{ source: 'local' }, 'own rule'],
  [{ types: ['convention'] }, 'rule'],
  [{ kind: 'convention' }, ''],
  [{ project: 'shop' }, 'own rule retired'],
  [{ stage: 'obsolete' }, 'retired'],
  [{ since: new Date('2026-03-01T09:00:00Z') }, 'own retired record'],
  [{ since: new Date('2026-03-01T09:00:01Z') }, 'retired'],
  [{ author: 'ada' }, 'own retired'],
  [{ author: 'hopper' }, 'record'],
  [{ author: 'hop' }, ''],
];

describe('a query of views', () => {
  it('counts an edit or an acceptance as recent, but not an import, nor within a closed period', () => {
    const since = new Date('2026-06-01T00:00:00Z');
    const recent = { timestamp: '2026-03-01T09:00:00.000Z', received_at: '2026-06-02T00:00:00.000Z' };
    const proposal = { ...FIRST, content: PROPOSAL };
    const edit = { ...EDIT, ...recent };
    const isRecent = createEntryTest({ since }, 'shop');

    for (const first of [FIRST, proposal]) {
      assert.equal(isRecent(received([first, edit])), true);
      assert.equal(isRecent(local([first, edit], SHARED)), true);
    }
    assert.equal(isRecent(received([{ ...FIRST, ...recent }])), false);
    assert.equal(isRecent(received([FIRST, { ...edit, meta: { tool: 'ctx-backlog' } }])), false);
    assert.equal(createEntryTest({ since, until: since }, 'shop')(received([FIRST, edit])), false);
  });

  for (const [query, expected] of QUERIES)
    it(JSON.stringify(query), () => {
      const views = {
        own: local([FIRST], SHARED),
        rule: local([], {}, { type: 'convention', rule: RULE }),
        retired: received([FIRST, { ...EDIT, content: RETIRED }]),
        earlier: received([FIRST, EDIT], { id: 'rail' }),
        record: received([{ ...FIRST, origin: 'web', client: 'eve@web', content: RECORD }]),
      };
      const isMatch = createEntryTest(query, 'shop');
      const names = Object.entries(views).flatMap(([name, view]) => (isMatch(view) ? name : []));
      assert.equal(names.join(' '), expected);
    });
});
