// `npm run watch`: rebuilds dist/ after every change. To rerun tests instead, use `npm test -- <file> --watch`.

import { checkNode, ensureInstalled, loadBundler, root } from '../prepare.mjs';
import { PRODUCT_SOURCES, watch } from './sources.mjs';

process.chdir(root);
checkNode();
await ensureInstalled();
const { updateProducts } = await loadBundler();
await watch(PRODUCT_SOURCES, async () => {
  try {
    await updateProducts();
    console.log('dist/ is up to date.');
  } catch (error) {
    // esbuild has already printed its own errors.
    if (error.errors === undefined) throw error;
  }
});
