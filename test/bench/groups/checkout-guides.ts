/** Measures searching a checkout's guides, at a tenth of the limits, at the limits and at ten times the limits. The text is this project's manual. */

import fs from 'node:fs';
import path from 'node:path';
import { getAt } from '../../../core/base/get-at';
import { MAX_GUIDES, MAX_TOTAL_GUIDE_BYTES } from '../../../core/documents/guides/limits';
import type { Bench, Group } from '../bench';
import { compareCosts, type Cost, measureCommand, MEMORY_METER, runIn } from '../command-cost';

const GUIDE_BYTES = Math.floor(MAX_TOTAL_GUIDE_BYTES / MAX_GUIDES);
const QUERY = 'how do I restore the hub from a backup';

function measure({ place, quick }: Bench, count: number): { first: Cost; later: Cost } {
  const pages = fs.readdirSync('docs', { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.md'));
  const sections = pages.flatMap((file) => fs.readFileSync(path.join('docs', file), 'utf8').split(/^(?=## )/m));
  const tree = path.join(place.dir(`checkout-guides-${count}`), 'shop');
  for (let index = 0; index < count; index++) {
    // A real vocabulary grows with the number of pages.
    let text = `# Service ${index}\n\n${Array.from({ length: 20 }, (_, word) => `name${index}x${word}`).join(' ')}\n\n`;
    for (let step = 0; text.length < GUIDE_BYTES; step++)
      text += getAt(sections, (index + step * (1 + (index % 97))) % sections.length);
    const folder = path.join(tree, `docs/area-${Math.floor(index / 20)}`);
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(
      path.join(folder, `about-service-${index}.md`),
      text.replaceAll(/[^\n -~]/g, ' ').slice(0, GUIDE_BYTES),
    );
  }
  fs.writeFileSync(path.join(tree, '../meter.js'), MEMORY_METER);
  runIn(tree, ['git', 'init', '-q']);
  const search = [process.execPath, '-r', '../meter.js', path.resolve('dist/ctx.js'), 'search', QUERY];
  return {
    first: measureCommand(tree, ['sh', '-c', 'rm -rf ../.ctx/index && exec "$@"', 'sh', ...search], 1),
    later: measureCommand(tree, search, quick ? 3 : 10),
  };
}

export const checkoutGuidesGroup: Group = (bench) => {
  const count = bench.quick ? MAX_GUIDES / 10 : MAX_GUIDES;
  const few = measure(bench, count / 10);
  const many = measure(bench, count);
  const excess = measure(bench, count * 10);
  const against = `${count / 10} guides`;
  const rows = [
    ...compareCosts(`first search, ${count} guides`, many.first, against, few.first, 10),
    ...compareCosts(`search, ${count} guides`, many.later, against, few.later, 2),
    ...compareCosts(`search, ${count * 10} pages`, excess.later, `${count} guides`, many.later, bench.quick ? 4 : 2),
  ];
  return Promise.resolve(rows.map((row) => ({ ...row, group: 'checkout-guides' })));
};
