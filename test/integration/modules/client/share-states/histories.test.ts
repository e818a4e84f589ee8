/**
 * The share state after each history of edits, shares and Git commands, and whether `ctx share --changed` then sends
 * the item. docs/internals/write-path.md defines the states.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../../../../core/base/errors';
import type { ShareState } from '../../../../../core/model/entry/share-state';
import { commit, git } from '../../../../support/git';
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

/** Before each history, Ada has shared and committed an item with this text, and Bob has cloned that. */
const TEXT = 'Give up after thirty seconds at most.';

/**
 * A history has the form `ada: step, step; bob: step`, with the {@link STEPS} below. The result is that of the last
 * user in it. An item is `unlisted` if it is in no file, and needs no action.
 */
type Row = readonly [
  title: string,
  history: string,
  state: ShareState | 'unlisted',
  edits: 'sent' | 'sent as a draft' | 'not sent',
];

const CORRECT = 'ada: edit thirty ninety, share';

const OWN_VERSIONS: readonly Row[] = [
  ['a queued edit', 'ada: edit thirty ninety, queue', 'pending', 'not sent'],
  ['an edit that the hub has rejected', 'ada: edit thirty ninety, queue, reject', 'rejected', 'sent'],
  [
    'repeated edits without a commit',
    `${CORRECT}, edit ninety sixty, share, edit sixty thirty, edit most worst`,
    'edited',
    'sent',
  ],
  [
    'repeated edits without Git',
    `ada: remove-git; ${CORRECT}, edit ninety sixty, share, edit sixty thirty, edit most worst`,
    'edited',
    'sent',
  ],
  [
    'an edit while an earlier stash has the correction',
    `${CORRECT}, git stash, edit-other-file, git stash, edit Give Hang`,
    'diverged',
    'not sent',
  ],
  [
    'an edit on an older branch',
    `${CORRECT}, commit, git switch -c older HEAD~, edit Give Hang`,
    'diverged',
    'not sent',
  ],
  [
    'an edit on an older branch, if the correction was edited before its commit',
    `${CORRECT}, edit most worst, commit, git switch -c older HEAD~, edit Give Hang`,
    'diverged',
    'not sent',
  ],
  [
    'an edit on an older branch, if the word next to the correction was edited before its commit',
    `${CORRECT}, edit seconds minutes, commit, git switch -c older HEAD~, edit Give Hang`,
    'edited',
    'sent as a draft',
  ],
  [
    'an edit while a stash has the correction, with the words next to it edited',
    `${CORRECT}, edit after within, edit seconds minutes, git stash, edit Give Hang`,
    'diverged',
    'not sent',
  ],
  [
    'an edit on a branch that once had a commit resembling the correction',
    'ada: edit thirty ninety, edit seconds minutes, commit, git branch older; ' +
      'ada: edit minutes seconds, share, commit, git switch older, git reset --hard HEAD~, edit Give Hang',
    'diverged',
    'not sent',
  ],
  [
    'a second correction, while another branch has only edited the word next to it',
    `ada: git switch -c idea, edit seconds minutes, commit, git switch main; ${CORRECT}, edit ninety sixty`,
    'edited',
    'sent',
  ],
  [
    'an edit on a branch from before a revert',
    `${CORRECT}, commit, git revert --no-edit HEAD, share, git switch -c older HEAD~, edit Give Hang`,
    'diverged',
    'not sent',
  ],
  [
    'an edit after a squash merge that changed the same words again',
    `ada: git switch -c idea; ${CORRECT}, commit, edit ninety sixty, commit, git switch main, git merge --squash idea, commit, edit Give Hang`,
    'edited',
    'sent',
  ],
  [
    'an edit after an amend, while another ref has the original commit',
    `${CORRECT}, commit, git update-ref refs/remotes/origin/main HEAD, edit ninety sixty, git commit -a --amend --no-edit, edit Give Hang`,
    'edited',
    'sent',
  ],
  [
    'an edit of a correction that was never committed as it was shared',
    `${CORRECT}, edit most worst, push; bob: git pull, edit Give Hang`,
    'edited',
    'sent',
  ],
  ['an edit of retracted text', 'ada: retract, edit thirty ninety', 'retracted', 'not sent'],
  ['a deletion after a retirement', 'ada: retire, delete', 'unlisted', 'not sent'],
  [
    'an entry from a branch that was deleted',
    'ada: git switch -c idea, add, commit, git switch main, git branch -D idea',
    'unmerged',
    'not sent',
  ],
];

const REVERTS: readonly Row[] = [
  ['a revert of a committed edit', `${CORRECT}, commit, edit ninety thirty`, 'edited', 'sent'],
  ['a revert of an uncommitted edit', `${CORRECT}, edit ninety thirty`, 'unmerged', 'sent'],
  ['a revert before the first commit', `ada: remove-git, git init; ${CORRECT}, edit ninety thirty`, 'edited', 'sent'],
  ['a revert without Git', `ada: remove-git; ${CORRECT}, edit ninety thirty`, 'edited', 'sent'],
];

const TEAMMATES_VERSIONS: readonly Row[] = [
  ['formatting', 'bob: rewrap', 'shared', 'not sent'],
  ['formatting of an older text', `${CORRECT}; bob: rewrap`, 'behind', 'not sent'],
  ['a deletion of an older text', `${CORRECT}; bob: delete`, 'deleted', 'not sent'],
  [
    'an edit of a correction that was formatted before its commit',
    `${CORRECT}, rewrap, push; bob: git pull, edit ninety forty`,
    'edited',
    'sent',
  ],
  [
    'an edit of an older text, after undoing its deletion',
    `${CORRECT}; bob: delete, share-deletion, git restore ., edit Give Hang`,
    'diverged',
    'not sent',
  ],
  [
    "going back to the text before a teammate's edit and one's own",
    `${CORRECT}, git switch -c idea, push; bob: git fetch, git switch idea, edit Give Hang, share, git switch -f main, git branch -rD origin/idea, git branch -D idea`,
    'unmerged',
    'not sent',
  ],
  [
    "going back after repeating a teammate's edit",
    `${CORRECT}; bob: edit thirty ninety, share-id, git restore .`,
    'behind',
    'not sent',
  ],
  [
    "a merge that kept one's own side",
    `${CORRECT}, push; bob: edit thirty forty, commit, merge-ours`,
    'edited',
    'sent',
  ],
  [
    'a merge that kept retracted text',
    `${CORRECT}, push; bob: git pull, edit Give Hang, share, retract; ada: edit ninety sixty, overwrite, push; bob: commit, merge-ours`,
    // Readers have a newer version, so the entry isn't retracted for them.
    'behind',
    'not sent',
  ],
  [
    'pulling an item that one has already retired',
    'ada: add, push; bob: share-deletion, git pull',
    'behind',
    'not sent',
  ],
];

/** Ada retracts the first text, and shares and commits a correction. */
const RETRACT = 'ada: retract, edit thirty ninety, overwrite, commit';
/** Bob pushes an edit, and then retracts it. */
const LEAK = 'edit most 1234, share, push, retract';

const RETRACTIONS: readonly Row[] = [
  [
    'an uncommitted edit of a correction',
    'ada: retract, edit thirty ninety, overwrite, edit ninety sixty',
    'edited',
    'sent',
  ],
  ['a revert to retracted text', `${RETRACT}, git revert --no-edit HEAD`, 'behind', 'not sent'],
  ['an edit after that revert', `${RETRACT}, git revert --no-edit HEAD, edit Give Hang`, 'retracted', 'not sent'],
  [
    'a committed edit after that revert',
    `${RETRACT}, git revert --no-edit HEAD, edit Give Hang, commit`,
    'retracted',
    'not sent',
  ],
  [
    'an edit of a correction, after merging a branch that still had the retracted text',
    `ada: git switch -c old, edit-other-file, commit, git switch main; ${RETRACT}, git merge --no-edit old, edit ninety sixty`,
    'edited',
    'sent',
  ],
  [
    'an edit of retracted text that arrived only through Git',
    `bob: ${LEAK}; ada: git pull, edit Give Hang`,
    'retracted',
    'not sent',
  ],
  [
    'an edit of the second of two retracted versions, which arrived only through Git',
    `bob: edit after following, share, ${LEAK}; ada: git pull, edit Give Hang`,
    'retracted',
    'not sent',
  ],
];

const TABLES: readonly (readonly [ItemKind, readonly Row[]])[] = [
  ['convention', [...OWN_VERSIONS, ...REVERTS]],
  ['task', REVERTS],
  ['decision', [...TEAMMATES_VERSIONS, ...RETRACTIONS]],
  ['rule', TEAMMATES_VERSIONS],
];

const STEPS: Readonly<Record<string, (user: Member, item: Item, ...words: string[]) => unknown>> = {
  async add(user, item) {
    await user.add(item, TEXT);
    await user.share({ kind: 'share', ids: [item.id], isAddition: true });
  },
  edit: (user, item, from, to) => user.edit(item, from, to),
  'edit-other-file': ({ project }) => fs.appendFileSync(project.file('LEARNINGS.md'), '\n'),
  rewrap: (user, item) => user.edit(item, 'up after', 'up\nafter'),
  delete: (user, { id }) => user.queue({ kind: 'delete', id }),
  queue: (user) => user.queue({ kind: 'share edits' }),
  async reject({ outbox }) {
    const error = new HubError('invalid', 'The hub rejected it.');
    const rejectedResults = (await outbox.listPending()).map((entry) => ({ entry, error }));
    await outbox.applyBatchOutcome({ sharedResults: [], rejectedResults });
  },
  share: (user) => user.share({ kind: 'share edits' }),
  'share-id': (user, { id }) => user.share({ kind: 'share', ids: [id], isDeliberate: true }),
  'share-deletion': (user, { id }) => user.share({ kind: 'share deletion', id }),
  overwrite: (user, { id }) => user.share({ kind: 'share', ids: [id], isDeliberate: true, shouldReplace: true }),
  retire: (user, { id }) => user.share({ kind: 'update', updates: [{ id, verdict: { kind: 'retire' } }] }),
  retract: (user, item) => user.retract(item),
  git: ({ project }, _, ...words) => git(project, ...words),
  commit: ({ project }) => commit(project),
  push({ project }) {
    commit(project);
    git(project, 'push', 'origin', 'HEAD');
  },
  'merge-ours': ({ project }) => git(project, 'pull', '--no-rebase', '--no-edit', '-Xours'),
  'remove-git': ({ project }) => fs.rmSync(path.join(project.dir, '.git'), { recursive: true }),
};

/** A user syncs when taking over from the other one, and at the end. After `add`, the steps apply to the new item. */
async function replay(kind: ItemKind, history: string): Promise<{ user: Member; item: Item }> {
  let item = toItem(kind, 'timeouts');
  const ada = await createAuthor([item], () => TEXT);
  const users = new Map([['ada', ada]]);
  if (history.includes('bob: ')) users.set('bob', await createTeammate(ada));
  let user = ada;
  for (const turn of history.split('; ')) {
    const [name = '', steps = ''] = turn.split(': ');
    const nextUser = users.get(name) ?? assert.fail(turn);
    if (nextUser !== user) await nextUser.receive();
    user = nextUser;
    for (const step of steps.split(', ')) {
      const [verb = '', ...words] = step.split(' ');
      if (verb === 'add') item = toItem(kind, 'retries');
      await (STEPS[verb] ?? assert.fail(step))(user, item, ...words);
    }
  }
  await user.receive();
  return { user, item };
}

for (const [kind, rows] of TABLES)
  describe(`the share state of a ${kind} (needs Git)`, () => {
    before(function () {
      if (!hasGit) this.skip();
    });
    after(removeTeams);

    for (const [title, history, state, edits] of rows)
      it(`${title}: ${state}`, async () => {
        const { user, item } = await replay(kind, history);
        const { states, steps } = await (await user.open()).plan({ kind: 'share edits' });
        const listed = states.items.find(({ versions }) => versions[0]?.id === item.id);
        const [version] = steps.flatMap((step) => step.version ?? []);
        const sent = version?.meta?.draft === undefined ? 'sent' : 'sent as a draft';
        assert.deepEqual([listed?.state ?? 'unlisted', version === undefined ? 'not sent' : sent], [state, edits]);
      });
  });
