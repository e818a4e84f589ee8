import assert from 'node:assert/strict';
import { describeSocketError } from '../../../../core/machine/outgoing-connection';

describe('a plain-text answer to a TLS handshake', () => {
  for (const [library, message] of [
    ['OpenSSL', 'error:0A00010B:SSL routines:ssl3_get_record:wrong version number:../ssl/record/ssl3_record.c:354:'],
    ['OpenSSL 3.2', 'error:0A0000C6:SSL routines:tls_get_more_records:packet length too long'],
    [
      "Electron's BoringSSL",
      'error:100000f7:SSL routines:OPENSSL_internal:WRONG_VERSION_NUMBER:../ssl/tls_record.cc:231:',
    ],
  ])
    it(`is recognized in the words of ${library}`, () => {
      assert.equal(describeSocketError(new Error(message)), "the server doesn't support TLS");
    });

  it('is not assumed for other errors', () => {
    assert.equal(describeSocketError(new Error('The HTTP request failed')), 'The HTTP request failed');
  });
});
