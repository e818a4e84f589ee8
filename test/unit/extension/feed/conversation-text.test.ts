/** How the editor shows a reply on its entry's page, and in a notification. */

import assert from 'node:assert/strict';
import type { Note } from '../../../../core/model/entry/notes';
import { buildRemark } from '../../../../core/reading/page/build-note';
import type { ReceivedView } from '../../../../core/reading/view/entry-view';
import { describeMessage, listUnreadMessages } from '../../../../extension/feed/for-you-notice';
import { printHtml } from '../../../support/print-html';

const ENTRY = { origin: 'shop', type: 'decision', id: 'keys', title: 'Rotate keys' } as ReceivedView;

const toReply = (text: string): Note => ({
  ...{ sequence: 2, kind: 'reply', client: 'ada@laptop', at: '2026-03-01T10:00:00.000Z' },
  ...{ text, format: 'markdown', isOpen: false },
});

describe('a reply in the editor', () => {
  it("has the entry's links, but loads no image", () => {
    const target = {
      href: 'command:open',
      tooltip: 'notes/a.png',
      readImage: () => assert.fail('The image was read.'),
    };
    const reply = toReply('See [the chart](notes/a.png).\n\n![Chart](notes/a.png)');
    const links = { paths: new Map([['notes/a.png', target]]) };
    const html = printHtml(buildRemark(reply, { links }).text ?? []);
    assert.match(html, /<a href="command:open"[^>]*>the chart<\/a>/);
    assert.doesNotMatch(html, /<img/);
  });

  it('is plain text without quotations in a notification', () => {
    const replies = [toReply('> Which?\n\n**This**:\n\n```sh\nmake rotate\n```')];
    const [message] = listUnreadMessages({
      reader: { client: 'bob@desk', project: 'web', changedRules: [], followedProjects: [] },
      mark: { upTo: 0, beyond: [] },
      replied: [{ entry: ENTRY, replies }],
    });
    assert.equal(describeMessage(message ?? assert.fail(), 0), 'ada replied to "Rotate keys": This: make rotate');
  });
});
