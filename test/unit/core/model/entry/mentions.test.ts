import assert from 'node:assert/strict';
import {
  completeMention,
  findTypedMention,
  listMentions,
  listNamesOf,
  mentionsUser as mentionsAny,
} from '../../../../../core/model/entry/mentions';
import { recordContent } from '../../../../support/record-content';

const mentionsUser = (text: string, user: string): boolean =>
  mentionsAny(
    text,
    listNamesOf(user, () => false),
  );

const MENTIONS = [
  '@ada please look',
  'Ask @Ada.',
  'Is that right, @ada?',
  '(@ada) and **@ada**',
  '_@ada_',
  "@ada's idea",
  'cc:@ada',
  '@bob/@ada',
  '@ada/@bob',
  '- [ ] @ada: check it',
  '> Is it so?\n\n@ada knows',
  '> [!NOTE]\n> First.\n>\n> @ada, check it',
  '- 2 > 1, says @ada',
  '## For @ada',
  '| Owner | @ada |',
  '[@ada](https://example.org/people)',
  'A lone ` before\n\n@ada and ` after',
  '请@ada看一下',
  '\uFF20ada',
  '请\uFF20\uFF21\uFF44\uFF41看一下',
  '@Áda',
  '@ada\u0301',
  '@ada…or not',
];

const OTHER_TEXTS = [
  'ada, without the sign',
  '@adam',
  '@ada.lovelace',
  '@ada-bot',
  '@ada_2',
  'bob@ada',
  'rené@ada',
  'bob\uFF20ada',
  '@adaß',
  'bob@ada.example.org',
  '@ada@social.example',
  'https://example.org/@ada',
  'https://example.org/?user=@ada',
  '[a profile](/@ada)',
  'example.org/@ada',
  'Install @ada/parser',
  '`@ada`',
  '``a ` @ada``',
  '```\n@ada\n```',
  '~~~js\n@ada\n~~~',
  '    @ada',
  '<!-- @ada -->',
  '\\@ada',
  '> @ada wrote this',
  '> Is it so,\n@ada?',
  '>> - [ ] @ada',
  '- > ## For @ada',
  '> [!NOTE]\n> First.\n\n> @ada wrote this',
];

describe('a mention', () => {
  for (const text of MENTIONS)
    it(`is in ${JSON.stringify(text)}`, () => assert.ok(mentionsUser(`Title\n\n${text}`, 'ada')));

  for (const text of OTHER_TEXTS)
    it(`isn't in ${JSON.stringify(text)}`, () => assert.ok(!mentionsUser(`Title\n\n${text}`, 'ada')));

  it('can be in the title, or in a decision record', () => {
    assert.ok(mentionsUser('A question for @ada.l', 'ada.l'));
    assert.ok(mentionsUser(`${recordContent({ label: 'ADR-1' })}\n\nAsk @ada first.`, 'ada'));
  });

  it('can be the first part of a name, but no other part of it', () => {
    for (const client of ['ada-king', 'ada.king.l', 'ada_king']) {
      assert.ok(mentionsUser('Ask @Ada.', client), client);
      for (const text of ['@king', '@ad', '@ada-k', '@ada-lovelace']) assert.ok(!mentionsUser(text, client), text);
    }
    assert.ok(mentionsUser('Ask @ada.king.l.', 'ada.king.l'));
    assert.ok(!mentionsUser('Ask @ada.king.', 'ada.king.l'));
  });

  it('is listed once, in the order of the text', () => {
    assert.deepEqual(listMentions('For @Bob\n\n@ada, `@cy` and @bob'), ['bob', 'ada']);
  });

  it('is completed while it is typed, but not in an address or in code', () => {
    const typed = ['@', 'Ask @Ca', '(@carol-', '@ada/@b'].map(findTypedMention);
    assert.deepEqual(typed, ['', 'ca', 'carol-', 'b']);
    for (const text of ['Ask', '@ada ', 'bob@', 'https://example.org/@a', 'node_modules/@ty', 'Run `npm i @ty', '\\@'])
      assert.equal(findTypedMention(text), undefined, text);
  });

  it('is completed from the start of a name first, and then from its later parts', () => {
    assert.deepEqual(completeMention('di', ['carol-diaz', 'dina', 'nadia']), ['dina', 'carol-diaz']);
  });

  it("isn't in the front matter of an ADR or a reply", () => {
    const document = '---\nowner: "@ada"\n---\n# Sessions\n\nAsk @bob.';
    for (const text of [document, recordContent({ document })]) assert.deepEqual(listMentions(text), ['bob']);
  });

  it('of a whole name is for that user alone', () => {
    assert.deepEqual(
      listNamesOf('bob-smith', (name) => name === 'bob'),
      ['bob-smith'],
    );
  });

  it("is listed even if it can't be a user's name, so that its writer is warned", () => {
    assert.deepEqual(listMentions('@Иван, @田中 and @Søren, but not @ all'), ['иван', '田中', 'søren']);
  });
});
