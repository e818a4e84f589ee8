/** Links to Google documents have parameters that look like secrets. */

import assert from 'node:assert/strict';
import { findSecret } from '../../../../../core/model/protocol/secret-scanner';

const DOCUMENT = '1aB3cD5eF7gH9iJ2kL4mN6oP8qR0sT1uV3wX5yZ7aB9c';
const VALUE = '0-q7Rt2Xv9LmZ4pK8sW3nB_g';

describe('a link to a Google document', () => {
  it('is no secret, although it has a resource key', () => {
    const links = [
      `https://docs.google.com/document/d/${DOCUMENT}/edit?resourcekey=${VALUE}`,
      `[The token design](https://docs.google.com/document/d/${DOCUMENT}/edit?usp=sharing&resourcekey=${VALUE}#heading=h.x7k2m9q4z1w8)`,
      `<a href="https://drive.google.com/drive/folders/${DOCUMENT}?usp=sharing&amp;resourceKey=${VALUE}">`,
      `See drive.google.com/open?resourcekey=${VALUE}&id=${DOCUMENT}`,
      `https://docs.google.com/presentation/d/${DOCUMENT}/edit?resourcekey=${VALUE}#slide=id.g2a7f9c1e4b_0_12`,
    ];
    assert.deepEqual(links.filter(findSecret), []);
  });

  it('excuses no other key', () => {
    const texts = [
      `resourcekey=${VALUE}`,
      `https://example.org/?resourcekey=${VALUE}`,
      `https://docs.google.com/document/d/${DOCUMENT}/edit?resourcekey=${VALUE}&access_token=${VALUE}`,
      `https://docs.google.com/document/d/${DOCUMENT} and ?resourcekey=${VALUE}`,
    ];
    assert.deepEqual(texts.filter(findSecret), texts);
  });
});
