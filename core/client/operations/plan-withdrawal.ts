/**
 * Plans withdrawing one branch's draft of an entry. `core/model/lifecycle/draft-ends.ts` reads the result.
 *
 * A "draft" is a version that was shared before it was merged. A withdrawal is one more version, with the draft's text
 * and branch, and with `WITHDRAW_TOOL` in its `meta`. It takes the draft out of feeds and searches, but erases nothing.
 */

import { HubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import { addBacklogMark } from '../../model/entry/backlog';
import { getPersonName, getTitle } from '../../model/entry/entry';
import type { Salts } from '../../model/entry/salts';
import { WITHDRAW_TOOL } from '../../model/entry/stage';
import { formatBranch } from '../../model/entry/stage-notes';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { findDraftBranches, findDraftEnds } from '../../model/lifecycle/draft-ends';
import type { Version } from '../../model/lifecycle/lifecycle';
import { isSupersededBy } from '../../model/lifecycle/references';
import { VIA_NO_FILE } from '../history/provenance';
import { type DraftEntry, listDrafts } from '../share-states/drafts';
import { requireConnection } from '../state/connection-file';
import type { Change, Plan, Step } from './change';
import type { LoadedProject } from './loaded-project';
import { buildVersionInEffect } from './plan-promotion';

export interface WithdrawalPlan extends Plan {
  /** The first step withdraws this draft. The others withdraw the retirements in its favor. */
  readonly draft: { readonly title: string; readonly number: number; readonly client: string; readonly branch: string };
}

const getBranch = ({ meta }: Version): string => meta?.draft ?? '';

/** Lists the drafts that can be withdrawn. That includes expired ones, which then leave their author's status. */
function listWithdrawable({ received, openDrafts }: DraftEntry, branch: string | undefined): Version[] {
  const ends = findDraftEnds(received, Date.now());
  const branches = findDraftBranches(openDrafts);
  // A draft that was continued on a branch ends with that branch's draft.
  return openDrafts
    .filter((draft) => branches.get(draft) === getBranch(draft))
    .filter(
      (draft) => ends.get(draft)?.withdrawn === undefined && (branch === undefined || branch === getBranch(draft)),
    );
}

function toWithdrawal({ id, versions }: DraftEntry, draft: Version, salts: Salts): Step {
  const { type, content } = draft;
  const version = addBacklogMark({
    ...buildVersionInEffect({ id, type, content, versions }, salts),
    meta: { tool: WITHDRAW_TOOL, via: VIA_NO_FILE, draft: getBranch(draft) },
  });
  return { id, type, title: getTitle(content), version, base: { id: versions.at(-1)?.id ?? id, isRetracted: false } };
}

/**
 * Prefers the user's own draft.
 * @throws HubError `usage` if that leaves several branches
 */
function selectDraft({ number }: DraftEntry, drafts: readonly Version[], user: string): Version | undefined {
  const ownDrafts = drafts.filter(({ client = '' }) => getPersonName(client) === user);
  const candidates = ownDrafts.length > 0 ? ownDrafts : drafts;
  const branches = [...new Set(candidates.map(getBranch))];
  if (branches.length <= 1) return candidates.at(-1);
  const names = branches.map((branch) => (branch === '' ? 'no branch (--branch "")' : formatBranch(branch)));
  const advice = `Choose one: ctx withdraw ${number} --branch <name>`;
  throw new HubError('usage', `#${number} has drafts on ${names.join(' and ')}.`, { advice });
}

export async function planWithdrawal(
  loaded: LoadedProject,
  { id, branch }: Change<'withdraw draft'>,
): Promise<WithdrawalPlan> {
  const item = await loaded.requireItem(id);
  const name = `"${toSingleLine(item.title)}"`;
  if (item.versions.some(({ sequence }) => sequence === undefined))
    throw new HubError('bad_data', `${name} has text in the outbox.`, { advice: 'Run "ctx sync", then try again.' });

  const { client } = await requireConnection(loaded.paths, loaded.options.env);
  const entries = await listDrafts(loaded.getFolder(), loaded.project, () => Promise.resolve(undefined));
  const ids = item.versions.map((version) => version.id);
  const entry = entries.find((candidate) => ids.includes(candidate.id));
  const draft = entry && selectDraft(entry, listWithdrawable(entry, branch), getPersonName(client));
  if (entry === undefined || draft === undefined) {
    const place = branch === undefined ? '' : ` on ${formatBranch(branch)}`;
    const advice = shellCommand`To see its versions: ctx history ${loaded.getArgument(item)}`;
    throw new HubError('bad_data', `${name} has no draft to withdraw${place}.`, { advice });
  }

  const salts = await loaded.readSalts();
  const retirements: Step[] = [];
  for (const other of entries) {
    if (other === entry) continue;
    const last = listWithdrawable(other, getBranch(draft)).at(-1);
    if (last !== undefined && isSupersededBy(last.content, ids)) retirements.push(toWithdrawal(other, last, salts));
  }

  return {
    steps: [toWithdrawal(entry, draft, salts), ...retirements],
    draft: {
      title: getTitle(draft.content),
      number: entry.number,
      client: draft.client ?? '',
      branch: getBranch(draft),
    },
  };
}
