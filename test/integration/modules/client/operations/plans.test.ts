/**
 * What each kind of change would send, for an entry or rule in each share state. The rules are those of
 * docs/internals/write-path.md. `late-sending.test.ts` covers a folder that hasn't received its teammate's work yet.
 */

import assert from 'node:assert/strict';
import { onHubError } from '../../../../../core/base/errors';
import {
  AGENT_POLICY,
  type Change,
  type EntryUpdate,
  type NewEntry,
  type Plan,
  type Policy,
} from '../../../../../core/client/operations/change';
import type { Checkout } from '../../../../../core/client/operations/checkout';
import { hasGit } from '../../../../support/processes';
import {
  createAuthor,
  createTeammate,
  type Item,
  type ItemKind,
  type Member,
  removeTeams,
  toItem,
} from '../../../../support/table-team';

const STATES = ['local', 'shared', 'pending', 'edited', 'behind', 'diverged', 'deleted', 'retracted'] as const;
type State = (typeof STATES)[number];
type Outcomes = Readonly<Record<State, string>>;

const NOTHING: Outcomes = {
  local: 'nothing',
  shared: 'nothing',
  pending: 'nothing',
  edited: 'nothing',
  behind: 'nothing',
  diverged: 'nothing',
  deleted: 'nothing',
  retracted: 'nothing',
};
const ONLY_ITSELF: Outcomes = {
  local: 'nothing',
  shared: 'sends change',
  pending: 'sends change + queued edit',
  edited: 'holds: unshared edits',
  behind: 'rejects: conflict',
  diverged: 'rejects: conflict',
  deleted: 'fails: not in the files',
  retracted: 'holds: retracted',
};
const PERSONS_VERDICT: Outcomes = { ...ONLY_ITSELF, edited: 'sends change' };
const RETIREMENT_WITH_REPLACEMENT: Outcomes = { ...ONLY_ITSELF, deleted: 'nothing' };
const WAITING_RETIREMENT: Outcomes = {
  local: 'nothing',
  shared: 'holds: unshared replacement',
  pending: 'holds: unshared replacement',
  edited: 'holds: unshared replacement',
  behind: 'holds: unshared replacement',
  diverged: 'holds: unshared replacement',
  deleted: 'nothing',
  retracted: 'holds: retracted',
};
const ALL_EDITS: Outcomes = {
  ...NOTHING,
  shared: 'sends change',
  pending: 'sends change + queued edit',
  edited: 'sends change + private edit',
};
const WHOLE_TEXT: Outcomes = {
  ...ALL_EDITS,
  local: 'sends change',
  behind: 'asks: overwrite, then sends change',
  diverged: 'asks: overwrite, then sends change + private edit',
  deleted: 'fails: no such entry',
  retracted: 'asks: reshare, then sends change',
};
const OVERWRITING: Outcomes = {
  ...WHOLE_TEXT,
  behind: 'sends change',
  diverged: 'sends change + private edit',
  retracted: 'sends change',
};
const DELETION: Outcomes = {
  local: 'nothing',
  shared: 'sends deletion',
  pending: 'sends deletion',
  edited: 'sends deletion',
  behind: 'sends deletion',
  diverged: 'sends deletion',
  deleted: 'sends deletion',
  retracted: 'nothing',
};

interface Row {
  readonly change: (item: Item, checkout: Checkout) => Change | Promise<Change>;
  /** The text by which the change shows in a version. */
  readonly text?: string;
  readonly policy?: Policy;
  readonly expected: Outcomes;
}

interface Table {
  readonly kind: ItemKind;
  /** What Bob has done to the items since they got into their states. */
  readonly prepare?: (bob: Member, items: readonly Item[]) => Promise<void> | void;
  readonly rows: Readonly<Record<string, Row>>;
}

const update =
  (parts: Omit<EntryUpdate, 'id'>) =>
  ({ id }: Item): Change => ({ kind: 'update', updates: [{ id, ...parts }] });
const share =
  (options: Omit<Change<'share'>, 'kind' | 'ids'>) =>
  ({ id }: Item): Change => ({ kind: 'share', ids: [id], ...options });
const toReplacement = ({ id }: Item): NewEntry => ({
  id: `new-${id}`,
  type: 'decision',
  title: `After ${id}`,
  body: 'New.',
  replaces: [{ id }],
});
const addReplacement = (item: Item, parts?: Partial<NewEntry>): Change => ({
  kind: 'add',
  entry: { ...toReplacement(item), ...parts },
});
const addRecord = (item: Item): Change => ({ kind: 'add record', entry: toReplacement(item), folder: 'docs/adr' });
const shareReplacements = (): Change => ({
  kind: 'share',
  ids: STATES.map((state) => `new-${state}`),
  isAddition: true,
});
const editByHand = (bob: Member, items: readonly Item[]): void => {
  for (const item of items) if (item.name !== 'deleted') bob.edit(item, `Body ${item.name}`, `Changed ${item.name}`);
};
const deleteItems = (bob: Member, items: readonly Item[]): Promise<void> =>
  bob.queue(...items.map(({ id }): Change => ({ kind: 'delete', id })));

const PROPOSED = { fields: { status: 'Proposed' } };
const CONFIRM = { change: update({ verdict: { kind: 'confirm' } }), text: '**Confirmed**' };
const RETIRE = { change: update({ verdict: { kind: 'retire', reason: 'Too slow' } }), text: 'Too slow' };
const FINISH = { change: update({ state: 'done' }), text: '**Status**: Done' };
const SHARE = { change: share({ isDeliberate: true }), text: 'Changed' };
const SHARE_AFTER_EDIT = { change: share({}), text: 'Changed' };
const OVERWRITE = { change: share({ isDeliberate: true, shouldReplace: true }), text: 'Changed' };
const SHARE_EDITS = { change: (): Change => ({ kind: 'share edits' }), text: 'Changed' };
const SHARE_DELETION = { change: ({ id }: Item): Change => ({ kind: 'share deletion', id }) };
const SHARE_REPLACEMENT = { change: shareReplacements, text: 'Superseded by' };

const TABLES: Readonly<Record<string, Table>> = {
  'a decision': {
    kind: 'decision',
    rows: {
      'a user confirms it': { ...CONFIRM, expected: { ...PERSONS_VERDICT, deleted: 'nothing' } },
      'a user retires it': { ...RETIRE, expected: { ...PERSONS_VERDICT, deleted: 'sends change' } },
      'an agent confirms it': { ...CONFIRM, policy: AGENT_POLICY, expected: ONLY_ITSELF },
      'an agent retires it': { ...RETIRE, policy: AGENT_POLICY, expected: ONLY_ITSELF },
      'an agent corrects it': {
        change: update({ correction: { oldText: 'Body', newText: 'Changed' } }),
        text: 'Changed',
        policy: AGENT_POLICY,
        expected: ONLY_ITSELF,
      },
      'a user adds a search question': {
        change: update({ fields: { questions: 'Why so?' } }),
        text: 'Why so?',
        expected: ONLY_ITSELF,
      },
      'an agent adds a search question': {
        change: update({ fields: { questions: 'Why so?' } }),
        text: 'Why so?',
        policy: AGENT_POLICY,
        expected: ONLY_ITSELF,
      },
      'a user adds a replacement': { change: (item) => addReplacement(item), expected: WAITING_RETIREMENT },
      'an agent adds a replacement': {
        change: (item) => addReplacement(item),
        policy: AGENT_POLICY,
        expected: WAITING_RETIREMENT,
      },
      'an agent adds a replacement as an ADR': {
        change: addRecord,
        policy: AGENT_POLICY,
        expected: WAITING_RETIREMENT,
      },
      'proposing a replacement': { change: (item) => addReplacement(item, PROPOSED), expected: NOTHING },
      "copying another project's replacement": {
        change({ id }) {
          const source = { origin: 'web', client: 'eve@web', sequence: 1, timestamp: '2026-01-01T00:00:00Z' };
          return {
            kind: 'copy',
            entry: { ...source, type: 'decision', content: `After\n\nNew.\n\n**Replaces**: (${id})` },
          };
        },
        expected: NOTHING,
      },
      'sharing it as it is': {
        change: share({ isDeliberate: true }),
        expected: {
          local: 'sends first text',
          shared: 'repeats the newest version',
          pending: 'repeats the newest version',
          edited: 'sends private edit',
          behind: 'asks: overwrite, then sends first text',
          diverged: 'asks: overwrite, then sends private edit',
          deleted: 'fails: no such entry',
          retracted: 'rejects: retracted',
        },
      },
      'sharing all edits': { ...SHARE_EDITS, expected: { ...NOTHING, edited: 'sends private edit' } },
      'editing it': {
        change: async ({ id }, checkout) => ({
          kind: 'edit',
          item: await checkout.findItemToEdit(id),
          text: 'Changed',
        }),
        expected: NOTHING,
      },
      'deleting it': {
        change: ({ id }) => ({ kind: 'delete', id }),
        expected: { ...NOTHING, pending: 'drops queued edit' },
      },
      'unqueuing it': {
        change: ({ id }) => ({ kind: 'unqueue', id }),
        expected: { ...NOTHING, pending: 'drops queued edit' },
      },
      'promoting drafts': { change: () => ({ kind: 'promote' }), expected: NOTHING },
      'warning about deleted code': { change: () => ({ kind: 'warn' }), expected: NOTHING },
      'publishing other text': {
        change: () => ({ kind: 'publish', type: 'learning', content: 'Other text' }),
        expected: NOTHING,
      },
    },
  },
  'a task': {
    kind: 'task',
    rows: {
      'a user finishes it': { ...FINISH, expected: { ...NOTHING, deleted: 'fails: not in the files' } },
      'an agent finishes it': { ...FINISH, policy: AGENT_POLICY, expected: ONLY_ITSELF },
    },
  },
  'a decision that was just edited': {
    kind: 'decision',
    prepare: editByHand,
    rows: {
      'sharing it': { ...SHARE, expected: WHOLE_TEXT },
      'sharing it as part of the edit': {
        ...SHARE_AFTER_EDIT,
        expected: { ...WHOLE_TEXT, retracted: 'rejects: retracted' },
      },
      'sharing it with --replace': { ...OVERWRITE, expected: OVERWRITING },
      'sharing all edits': { ...SHARE_EDITS, expected: ALL_EDITS },
      'sharing all decisions': {
        change: () => ({ kind: 'share edits', kinds: ['decision'] }),
        text: 'Changed',
        expected: { ...ALL_EDITS, local: 'sends change' },
      },
      'sharing all tasks': { change: () => ({ kind: 'share edits', kinds: ['task'] }), expected: NOTHING },
      'sharing what is merged': {
        change: () => ({ kind: 'share merged', imports: undefined }),
        text: 'Changed',
        expected: { ...ALL_EDITS, local: 'sends change', deleted: 'sends deletion' },
      },
    },
  },
  // A rule's deletion counts as an edit.
  'a rule that was just edited': {
    kind: 'rule',
    prepare: editByHand,
    rows: {
      'sharing it': { ...SHARE, expected: { ...WHOLE_TEXT, deleted: 'sends deletion' } },
      'sharing it as part of the edit': {
        ...SHARE_AFTER_EDIT,
        expected: { ...WHOLE_TEXT, deleted: 'sends deletion', retracted: 'rejects: retracted' },
      },
      'sharing it with --replace': { ...OVERWRITE, expected: { ...OVERWRITING, deleted: 'sends deletion' } },
      'sharing all edits': { ...SHARE_EDITS, expected: { ...ALL_EDITS, deleted: 'sends deletion' } },
    },
  },
  'a decision that was just deleted': {
    kind: 'decision',
    prepare: deleteItems,
    rows: {
      'sharing the deletion': {
        ...SHARE_DELETION,
        expected: {
          ...DELETION,
          behind: "sends deletion + teammate's edit",
          diverged: "sends deletion + teammate's edit",
        },
      },
      'sharing all edits': { ...SHARE_EDITS, expected: NOTHING },
    },
  },
  'a rule that was just deleted': {
    kind: 'rule',
    prepare: deleteItems,
    rows: {
      'sharing the deletion': { ...SHARE_DELETION, expected: DELETION },
      'sharing all edits': { ...SHARE_EDITS, expected: { ...DELETION, behind: 'nothing', diverged: 'nothing' } },
    },
  },
  'a decision with an unshared replacement': {
    kind: 'decision',
    prepare: (bob, items) => bob.queue(...items.map((item) => addReplacement(item))),
    rows: {
      'a user shares the replacement': { ...SHARE_REPLACEMENT, expected: RETIREMENT_WITH_REPLACEMENT },
      'an agent shares the replacement': {
        ...SHARE_REPLACEMENT,
        policy: AGENT_POLICY,
        expected: RETIREMENT_WITH_REPLACEMENT,
      },
      'sharing all edits': { ...SHARE_EDITS, expected: NOTHING },
    },
  },
  'a decision that an unshared ADR replaces': {
    kind: 'decision',
    async prepare(bob, items) {
      for (const item of items) await bob.queue(addRecord(item));
    },
    rows: {
      'sharing the ADR': {
        async change({ name }, checkout) {
          const record = await checkout.findReference(`ADR-${STATES.indexOf(name as State) + 1}`);
          return { kind: 'share', ids: [record?.id ?? assert.fail(name)], isAddition: true };
        },
        text: 'Superseded by',
        expected: RETIREMENT_WITH_REPLACEMENT,
      },
    },
  },
  'a decision that was picked as replaced afterward': {
    kind: 'decision',
    async prepare(bob, items) {
      await bob.queue(...items.map((item) => addReplacement(item, { replaces: [] })));
      const updates = items.map(({ id }) => ({ id: `new-${id}`, fields: { replaces: `(${id})` } }));
      await bob.queue({ kind: 'update', updates, isLocal: true });
    },
    rows: { 'sharing the replacement': { ...SHARE_REPLACEMENT, expected: RETIREMENT_WITH_REPLACEMENT } },
  },
  'a decision with a proposed replacement': {
    kind: 'decision',
    async prepare(bob, items) {
      await bob.queue(...items.map((item) => addReplacement(item, PROPOSED)));
      await bob.queue(shareReplacements());
    },
    rows: {
      'accepting the proposal': {
        change: ({ id }) => ({ kind: 'accept', id: `new-${id}` }),
        text: 'Superseded by',
        expected: { ...RETIREMENT_WITH_REPLACEMENT, behind: 'fails: conflict', diverged: 'fails: conflict' },
      },
    },
  },
  'a decision with a queued replacement': {
    kind: 'decision',
    async prepare(bob, items) {
      await bob.queue(...items.map((item) => addReplacement(item)));
      await bob.queue(shareReplacements());
    },
    rows: {
      'restoring it': {
        change: ({ id }) => ({ kind: 'restore', replacementIds: [`new-${id}`] }),
        text: '**Status**: Accepted',
        expected: { ...ONLY_ITSELF, deleted: 'nothing' },
      },
    },
  },
};

/** Gives Bob one item in each state, which is also the item's name. */
async function createStates(kind: ItemKind): Promise<Member> {
  const item = (state: State): Item => toItem(kind, state);
  const toBody = ({ name }: Item): string => `Body ${name} original. Tail ${name} plain.`;
  const ada = await createAuthor(STATES.filter((state) => state !== 'local').map(item), toBody);
  const bob = await createTeammate(ada);
  for (const state of ['behind', 'diverged'] as const) ada.edit(item(state), `${state} original`, `${state} corrected`);
  await ada.share({ kind: 'share edits' });
  ada.retract(item('retracted'));
  await bob.receive();
  bob.edit(item('pending'), 'pending plain', 'pending waiting');
  await bob.queue({ kind: 'share', ids: [item('pending').id] });
  await deleteItems(bob, [item('deleted')]);
  await bob.add(item('local'), toBody(item('local')));
  for (const state of ['edited', 'diverged'] as const) bob.edit(item(state), `${state} plain`, `${state} confidential`);
  const checkout = await bob.open();
  for (const state of STATES) assert.equal((await checkout.findItem(item(state).id))?.state, state);
  return bob;
}

const REASONS = {
  retracted: /was retracted/,
  conflict: /newer version/,
  'unshared edits': /edits that aren't shared/,
  'unshared replacement': /until you share its replacement/,
  'not in the files': /isn't in this folder's files/,
  'no such entry': /has no entry with the ID/,
};
const toReason = (message: string): string =>
  Object.entries(REASONS).find(([, pattern]) => pattern.test(message))?.[0] ?? message;

function describeText(content: string, { text }: Row): string {
  const parts = {
    change: text !== undefined && content.includes(text),
    deletion: /Retired.*(?:removed|deleted)/i.test(content),
    'queued edit': content.includes('waiting'),
    'private edit': content.includes('confidential'),
    "teammate's edit": content.includes('corrected'),
  };
  return (
    Object.entries(parts)
      .flatMap(([name, isPresent]) => (isPresent ? name : []))
      .join(' + ') || 'first text'
  );
}

/** Describes what the row's plan does for the readers of one item. */
async function describePlan(checkout: Checkout, row: Row, item: Item, plan: Promise<Plan>): Promise<string> {
  const { steps } = await plan;
  const { versions = [], state } = (await checkout.findItem(item.id)) ?? {};
  const ownSteps = steps.filter(({ id }) => id === item.id || versions.some((version) => version.id === id));
  assert.ok(ownSteps.length <= 1);
  const { version, question, refusal, held, unqueueReason } = ownSteps[0] ?? {};
  if (refusal !== undefined && question === undefined)
    return `rejects: ${toReason(`${refusal.problem} ${refusal.advice ?? ''}`)}`;
  if (version === undefined) {
    if (held !== undefined) return `holds: ${toReason(held)}`;
    return unqueueReason !== undefined && state === 'pending' ? 'drops queued edit' : 'nothing';
  }
  if (version.id === versions.at(-1)?.id) return 'repeats the newest version';
  assert.equal(version.supersedes, versions.at(-1)?.id);
  // If nobody can be asked, only a refusal keeps the version from being sent.
  assert.equal(refusal !== undefined, question === 'overwrite' || question === 'reshare');
  return `${question === undefined ? '' : `asks: ${question}, then `}sends ${describeText(version.content, row)}`;
}

for (const [subject, { kind, prepare, rows }] of Object.entries(TABLES))
  describe(`the plan for ${subject} (needs Git)`, () => {
    const items = STATES.map((state) => toItem(kind, state));
    let bob: Member;

    before(async function () {
      if (!hasGit) this.skip();
      bob = await createStates(kind);
      await prepare?.(bob, items);
    });
    after(removeTeams);

    for (const [title, row] of Object.entries(rows))
      it(title, async () => {
        const checkout = await bob.open(row.policy);
        const outcomes: Record<string, string> = {};
        // A change to all items is planned only once.
        const plans = new Map<string, Promise<Plan>>();
        for (const item of items) {
          const change = await row.change(item, checkout);
          const key = JSON.stringify(change);
          const plan = plans.get(key) ?? checkout.plan(change);
          plans.set(key, plan);
          outcomes[item.name] = await describePlan(checkout, row, item, plan).catch(
            onHubError(({ message }) => `fails: ${toReason(message)}`),
          );
        }
        assert.deepEqual(outcomes, row.expected);
      });
  });
