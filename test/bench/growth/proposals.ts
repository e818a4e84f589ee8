/** Gives a team the proposals and tasks on which deciding is measured. */

import { getTitle } from '../../../core/model/entry/entry';
import { createEntry, publish, type Team, texts } from './team';

/** One in this many entries is an open proposal, and as many are tasks. */
const OPEN_SHARE = 20;
/** Ada has this many of the tasks at any size, because a list of them shows all. */
const OWN_TASK_COUNT = 10;
/** No other part of the benchmark reaches these texts at the usual size. */
const FIRST_TEXT = 2_000;

export interface Proposal {
  readonly title: string;
  readonly number: number;
}

/** Keeps a sample's prose, without the fields and code that would give it another status. */
function getBody(index: number): string {
  const [, ...lines] = texts.entryAt(FIRST_TEXT + index).content.split('\n');
  return lines.filter((line) => /^\p{L}/u.test(line) && !/^status/i.test(line)).join('\n');
}

const formatProposal = (title: string, body: string): string => `${title}\n\n**Status**: Proposed\n\n${body}`.trim();

/** Call this after the features that are compared with earlier versions, which have a hub without these. */
export async function addOpenItems(team: Team, entryCount: number): Promise<void> {
  const items = Array.from({ length: entryCount / OPEN_SHARE }, (_, index) => {
    const title = getTitle(texts.entryAt(FIRST_TEXT + index).content);
    const owner = index < OWN_TASK_COUNT ? '@ada' : '@bob';
    return [
      createEntry(`proposal-${index}`, 'decision', formatProposal(title, getBody(index))),
      createEntry(`task-${index}`, 'task', `${owner} look into ${title}`),
    ];
  });
  await team.asTeammate((session) => publish(session, items.flat()));
}

/** Has a teammate ask Ada. */
export async function receiveProposal(team: Team, title: string, round: number): Promise<Proposal> {
  const content = formatProposal(title, `@ada, do you agree?\n\n${getBody(round)}`);
  const entry = createEntry(crypto.randomUUID(), 'decision', content);
  const [result] = await team.asTeammate((session) => session.publish([entry]));
  if (result === undefined || !('sequence' in result)) throw new Error('The hub rejected a proposal.');
  return { title, number: result.sequence };
}

/** Has Ada ask a teammate, who agrees. */
export async function shareAgreedProposal(team: Team, title: string, round: number): Promise<Proposal> {
  const id = crypto.randomUUID();
  const fields = ['-m', `@bob, do you agree?\n\n${getBody(round)}`, '--status', 'Proposed', '--id', id];
  await team.shop.print('add', 'decision', title, ...fields, '--share');
  const to = { origin: 'shop', type: 'decision', id } as const;
  await team.asTeammate((session) => session.reply(to, '', 'markdown', undefined, 'agree'));
  const { entry } = await team.shop.json<{ entry: { number: number } }>('show', id);
  return { title, number: entry.number };
}
