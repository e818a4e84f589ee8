/** Which entries the What's New page shows, and what it says about them. */

import assert from 'node:assert/strict';
import type { EntryStub } from '../../../../extension/feed/model/feed-rows';
import type { ForYouView } from '../../../../extension/feed/whats-new/for-you-list';
import { layOutWhatsNew } from '../../../../extension/feed/whats-new/whats-new-layout';
import {
  WhatsNewList,
  type WhatsNewSource,
  type WhatsNewState,
} from '../../../../extension/feed/whats-new/whats-new-list';

const toCard = (title: string) => ({ title, facts: [], notices: [], tools: [] });

describe("the What's New list", () => {
  type ForYouCard = ForYouView['cards'][number];
  let unread: EntryStub[];
  let removedKeys: Set<string>;
  let lastSequence: number;

  const source: WhatsNewSource = {
    listUnread: () => unread,
    render: (entries) => Promise.resolve(new Map(entries.map(({ key }) => [key, toCard(key)]))),
    listRemoved: (entries) => Promise.resolve(entries.filter(({ key }) => removedKeys.has(key))),
  };
  function receive(origin: string, count: number): void {
    for (let index = 0; index < count; index++) {
      const sequence = ++lastSequence;
      const entry = { id: String(sequence), origin, sequence, kind: 'decision', client: '', received_at: '' } as const;
      unread.unshift({ key: entry.id, source: 'shop', entry });
    }
  }
  const open = (state: Partial<WhatsNewState> = {}): Promise<WhatsNewList> =>
    WhatsNewList.open(source, { lastSequences: [['shop', lastSequence]], ...state });
  const listSections = (list: WhatsNewList): string[] =>
    list.describe().sections.map(({ project, entries, restCount }) => `${project} ${entries.length}+${restCount}`);

  beforeEach(() => {
    unread = [];
    removedKeys = new Set();
    lastSequence = 0;
  });

  it('shares the first 100 entries among the projects, and adds 100 to one of them on request', async () => {
    receive('quiet', 4);
    receive('web', 60);
    receive('busy', 5_000);
    const list = await open();
    assert.deepEqual(listSections(list), ['busy 48+4952', 'web 48+12', 'quiet 4+0']);
    await list.loadMore('busy');
    assert.deepEqual(listSections(list), ['busy 148+4852', 'web 48+12', 'quiet 4+0']);
  });

  it('counts an arrival without showing it, also after a reload', async () => {
    receive('web', 150);
    const list = await open();
    await list.loadMore('web');
    receive('web', 2);
    for (const shown of [list, await open(JSON.parse(JSON.stringify(list.state)) as WhatsNewState)])
      assert.deepEqual([listSections(shown), shown.describe().newCount], [['web 150+0'], 2]);
  });

  it('keeps an entry that was read elsewhere, but not one that was retracted', async () => {
    receive('web', 2);
    receive('kiosk', 1);
    const list = await open();
    unread = unread.slice(-1);
    removedKeys.add('3');
    await list.dropRemoved();
    assert.deepEqual(listSections(list), ['web 2+0']);
    assert.deepEqual(
      list.describe().sections[0]?.entries.map(({ isUnread }) => isUnread),
      [false, true],
    );
  });

  it('says that the user is caught up only if that is known', async () => {
    const forYou = { cards: [] as ForYouCard[], restCount: 0 };
    const print = async (notice?: string, project?: string): Promise<string> =>
      JSON.stringify(layOutWhatsNew((await open({ project })).describe(), { forYou, notice, hiddenProjects: [] }));
    assert.match(await print(), /all caught up/);
    assert.doesNotMatch(await print('The hub is unreachable.'), /caught up/);
    forYou.cards.push({ key: 'flag', card: toCard('An open flag'), isUnread: false });
    assert.match(await print(), /1 for you".*For you.*An open flag/);
    assert.doesNotMatch(await print(), /caught up|Mark All as Read/);
    forYou.cards.pop();
    receive('shop', 1);
    assert.match(await print(undefined, 'web'), /caught up on web.*Other projects have 1 unread entry/);
  });
});
