/** The word for what has happened to an entry, and what a decided proposal tells. */

import assert from 'node:assert/strict';
import { getStateLabel } from '../../../../../core/model/entry/stage';
import { getStageNotes, listCredits } from '../../../../../core/model/entry/stage-notes';
import { toPlainTitle } from '../../../../../core/model/entry/untrusted-text';
import { findProposalResult } from '../../../../../core/model/lifecycle/audience';
import { Lifecycles, type Version, type Versions } from '../../../../../core/model/lifecycle/lifecycle';
import { countVoices, findFinisher, type StanceReply } from '../../../../../core/reading/view/count-stances';

const AT = '2026-01-01T00:00:00.000Z';

const ENDINGS: Record<string, string> = { outcome: '\n\n**Outcome**: In March. Agreed: bob.', more: '\n\nAlso this.' };

/** A step is `<status> [draft] [=text]`. */
function toVersions(log: string, type: Version['type'] = 'decision'): Versions {
  const versions = log.split(', ').map((step, index): Version => {
    const [status = '', ...words] = step.split(' ');
    const text = words.find((word) => word.startsWith('='))?.slice(1) ?? 'text';
    const statusField = status === 'open' ? '' : `\n\n**Status**: ${status}`;
    const outcome = words.map((word) => ENDINGS[word] ?? '').join('');
    return {
      origin: 'shop',
      type,
      id: `v${index}`,
      supersedes: index === 0 ? undefined : `v${index - 1}`,
      sequence: 10 * (index + 1),
      timestamp: AT,
      received_at: AT,
      client: 'ada@desk',
      content: `Title\n\n${text.replaceAll('_', '\n').replaceAll('-', ' ')}${statusField}${outcome}`,
      meta: words.includes('draft') ? { draft: 'idea' } : {},
    };
  });
  return versions as unknown as Versions;
}

const describeLog = (log: string, type?: Version['type']) =>
  new Lifecycles({ findVersions: () => undefined, listClaimants: () => [] }).describe(toVersions(log, type));

describe('what has happened to an entry', () => {
  const CASES: readonly (readonly [log: string, event: string, result?: string])[] = [
    ['Accepted', 'shared'],
    ['Accepted draft', 'drafted'],
    ['Proposed', 'proposed'],
    ['Proposed draft', 'proposed'],
    ['Accepted draft, Proposed draft', 'proposed'],
    ['Proposed draft, Proposed draft =new', 'updated'],
    ['Proposed draft, Proposed', 'merged'],
    ['Accepted draft, Accepted', 'merged'],
    ['Accepted draft, Accepted =reworded', 'merged'],
    ['Accepted, Accepted draft =new', 'drafted'],
    ['Accepted, Accepted draft =new, Accepted =new', 'merged'],
    ['Accepted, Accepted =new', 'updated'],
    ['Accepted, Accepted', 'shared'],
    ['Proposed draft, Accepted draft', 'accepted'],
    ['Proposed draft, Accepted draft, Accepted', 'accepted', 'accepted at 30'],
    ['Proposed draft, Accepted draft, Accepted =reworded', 'accepted', 'accepted at 30'],
    ['Proposed draft, Accepted', 'accepted', 'accepted at 20'],
    ['Proposed, Accepted draft', 'accepted'],
    ['Proposed, Accepted draft, Accepted', 'accepted', 'accepted at 30'],
    ['Proposed, Accepted, Accepted', 'accepted', 'accepted at 20'],
    ['Proposed, Accepted, Accepted =new', 'updated', 'accepted at 20'],
    ['Proposed, Rejected', 'rejected', 'rejected at 20'],
    ['Proposed, Declined', 'rejected', 'rejected at 20'],
    ['Proposed, Rejected draft', 'rejected'],
    ['Proposed draft, Rejected draft', 'rejected', 'rejected at 20'],
    ['Proposed draft, Rejected draft, Rejected', 'rejected', 'rejected at 20'],
    ['Proposed, Rejected, Proposed', 'proposed'],
    ['Accepted, Proposed draft, Accepted =new', 'updated'],
    ['Accepted, Retired', 'retired'],
    ['Accepted, Retired, Accepted', 'restored'],
  ];
  for (const [log, event, result] of CASES)
    it(`is "${event}" after ${log}`, () => {
      const lifecycle = describeLog(log);
      const found = findProposalResult(lifecycle);
      assert.equal(lifecycle.news?.event, event);
      assert.equal(found && `${found.result} at ${found.sequence}`, result);
    });

  it('leads with the status while an entry is on a branch', () => {
    const label = (log: string, type?: Version['type']) => {
      const { fields } = describeLog(log, type);
      return [fields.stage, getStateLabel(fields), getStageNotes(fields)[0]?.label];
    };
    assert.deepEqual(label('Proposed draft'), ['draft', 'proposed', 'proposed']);
    assert.deepEqual(label('Accepted draft'), ['draft', 'draft', 'draft']);
    assert.deepEqual(label('Proposed, Accepted draft'), ['proposed', 'proposed', 'accepted, not merged yet']);
    assert.deepEqual(label('open, Done draft', 'task'), ['current', undefined, 'done, not merged yet']);
    assert.equal(describeLog('open, Done, open', 'task').news?.event, 'reopened');
  });
});

describe('stances', () => {
  const reply = (user: string, stance: StanceReply['stance'], versionId: string, sequence: number): StanceReply => ({
    client: `${user}@desk`,
    stance,
    versionId,
    sequence,
    at: AT,
  });

  for (const [log, isEarlier] of [
    ['Proposed, Accepted', false],
    ['Proposed draft, Accepted draft outcome, Accepted outcome', false],
    ['Proposed =one-line, Proposed =one_line', false],
    ['Proposed, Proposed =new, Proposed', false],
    ['Proposed, Accepted outcome outcome', false],
    ['Proposed, Proposed outcome more', true],
    ['Proposed, Proposed =new', true],
    ['Proposed, Accepted =new outcome', true],
  ] as const)
    it(`${isEarlier ? 'are' : "aren't"} about an earlier text after ${log}`, () => {
      const versions = toVersions(log);
      const tally = countVoices([reply('bob', 'agree', 'v0', 11)], versions, [versions.at(-1)?.content ?? '']);
      assert.equal(tally?.agreed[0]?.earlier_text === true, isEarlier);
    });

  it('are about an earlier text if an unhide has moved them to a later version', () => {
    const versions = toVersions('Proposed, Proposed =new');
    const tally = countVoices([reply('bob', 'agree', 'v1', 11)], versions, [versions[1]?.content ?? '']);
    assert.equal(tally?.agreed[0]?.earlier_text, true);
  });

  it('finish a task until it is reopened, or its project has ticked it', () => {
    const done = reply('bob', 'done', 'v0', 11);
    assert.equal(findFinisher([done], toVersions('open, open =new', 'task')), 'bob');
    assert.equal(findFinisher([done, reply('ada', 'reopen', 'v0', 12)], toVersions('open', 'task')), undefined);
    assert.equal(findFinisher([done], toVersions('open, Done, open', 'task')), undefined);
  });
});

describe('names', () => {
  it("prefers the user's name to Git's, and credits an agent", () => {
    assert.deepEqual(listCredits({ author: 'ada@desk', authors: ['Ada Núñez', 'Bob Roy'] }), ['ada, Bob Roy']);
    assert.deepEqual(listCredits({ author: 'ada.nunez@desk', authors: ['Ada Núñez'] }), ['ada.nunez']);
    assert.deepEqual(listCredits({ author: 'ada@desk', by_agent: true }), ["ada's agent"]);
  });

  it('shows a link in a title by its words, but not in code', () => {
    assert.equal(toPlainTitle('Follow [the *guide*](https://a.example/b_(c)) now'), 'Follow the guide now');
    assert.equal(toPlainTitle('Call `list[0](x)`'), 'Call list[0](x)');
  });
});
