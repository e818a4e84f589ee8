/**
 * Tests natural-language queries that are worded differently from the entries they should find. Most of the relevant
 * entries must rank near the top.
 */

import assert from 'node:assert/strict';
import { parseQuery, type SearchableEntry, searchInMemory } from '../../../../../core/reading/search/search';

/** [project, title, remaining text] */
const KNOWN: readonly (readonly [string, string, string])[] = [
  ['shop', 'Store timestamps in UTC', 'Two services disagreed by an hour when daylight saving time ended.'],
  ['shop', 'Money is an integer of cents', 'Floating point lost a cent on every third invoice with a discount.'],
  ['shop', 'Baskets expire after 30 days', 'A job deletes abandoned baskets at night, so that stock is free again.'],
  ['shop', 'Product images are resized on upload', 'Thumbnails made on request took the site down on Black Friday.'],
  [
    'billing',
    'Invoices are numbered without gaps',
    'The tax office wants a sequence; we take it inside the transaction.',
  ],
  ['billing', 'Retry payments with an idempotency key', 'A timeout of the provider had charged a customer twice.'],
  ['billing', 'PDF files are made by a worker of its own', 'Chromium needed 2 GB of memory and got the API killed.'],
  ['billing', 'Amounts in reports are rounded half to even', 'Accounting compares them with the ledger of the bank.'],
  ['search', 'Reindex into a new index, then switch the alias', 'Users saw empty results while we rebuilt in place.'],
  ['search', 'Elasticsearch heap stays below 31 GB', 'Above it, the JVM uses wider pointers and holds less.'],
  ['search', 'Synonyms live in a file that editors change', 'Deploying for every new word took a week.'],
  ['search', 'Queries have a timeout of two seconds', 'One wildcard query had blocked all threads of a node.'],
  ['platform', 'Secrets come from Vault, never from the repository', 'A key in the git history had to be rotated.'],
  [
    'platform',
    'Containers run as an ordinary user',
    'A volume written by root could not be cleaned up by the next build.',
  ],
  ['platform', 'Logs are JSON, one object a line', 'Stack traces over several lines arrived as fifty messages.'],
  ['platform', 'Feature flags are removed after a release', 'Nobody knew which of two hundred were still on.'],
  ['mobile', 'Tokens are refreshed before they expire', 'People were logged out in the middle of a form.'],
  ['mobile', 'The app works offline with SQLite', 'Drivers lose the network in tunnels and still confirm deliveries.'],
  ['mobile', 'Push messages carry an id only', 'Text of a message had shown up on locked screens.'],
  ['mobile', 'Release on Tuesdays', 'Store reviews take two days, and nobody is there on weekends.'],
  ['data', 'Migrations only add columns', 'The old version still runs while a new one is rolled out.'],
  ['data', 'Backups are restored every month', 'The one that we needed had been empty for a year.'],
  ['data', 'Personal data is deleted after two years', 'A job anonymises names and addresses; the law asks for it.'],
  ['data', 'Connections go through PgBouncer', 'Postgres ran out of them when we scaled to forty pods.'],
];

const QUESTIONS: readonly (readonly [question: string, answer: string])[] = [
  ['Which time zone do we use for dates in the database?', 'Store timestamps in UTC'],
  ['How do I keep a customer from being charged twice?', 'Retry payments with an idempotency key'],
  ['Can I use a float for prices and discounts?', 'Money is an integer of cents'],
  ['how to rename a column without breaking the version that is running', 'Migrations only add columns'],
  ['Where do I put the API key?', 'Secrets come from Vault, never from the repository'],
  ['search is empty during a rebuild of the index', 'Reindex into a new index, then switch the alias'],
  ['postgres too many connections pods', 'Connections go through PgBouncer'],
  ['What must not be in a push notification?', 'Push messages carry an id only'],
  ['How much memory does Elasticsearch get?', 'Elasticsearch heap stays below 31 GB'],
  ['users get logged out', 'Tokens are refreshed before they expire'],
  ['generating thumbnails of images', 'Product images are resized on upload'],
  ['How long may we keep addresses of customers?', 'Personal data is deleted after two years'],
];

describe('search relevance', () => {
  const entries = KNOWN.map(([origin, title, text], at): SearchableEntry => ({
    id: `e-${at}`,
    type: 'learning',
    origin,
    content: `${title}\n\n**Context**: ${text}`,
  }));
  const titles = (question: string): string[] =>
    searchInMemory(parseQuery(question), entries).map(({ entry }) => entry.content.split('\n')[0] ?? '');

  it('ranks the relevant entry first for most queries, and in the top three for nearly all', () => {
    const ranks = QUESTIONS.map(([question, answer]) => titles(question).indexOf(answer));
    const within = (count: number): number => ranks.filter((rank) => rank !== -1 && rank < count).length;
    const said = QUESTIONS.map(([question], at) => `${ranks[at]} ${question}`).join('\n');
    assert.ok(within(1) >= 9, said);
    assert.ok(within(3) >= 11, said);
  });

  it('returns nothing for an unknown topic', () => {
    assert.deepEqual(titles('How do I calibrate a camera on the arm of a robot?'), []);
  });

  it('returns an entry that matches only one of many query words, after the better matches', () => {
    const hits = titles('invoices, heap, synonyms, tokens, tunnels, backups, Elasticsearch');
    assert.deepEqual([hits[0], hits.length], ['Elasticsearch heap stays below 31 GB', 7]);
  });
});
