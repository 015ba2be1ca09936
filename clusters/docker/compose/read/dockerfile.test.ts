import { expect, it } from 'vitest';
import { imagesIn, replaceImages, type Stages } from './dockerfile.js';

it.each<[string, string[], Stages?]>([
  ['FROM node:26', ['node:26']],
  ['\uFEFFfrom --platform=$BUILDPLATFORM \\\r\n  # why\r\n  go AS Tools\r\nFROM tools\r\nFROM scratch', ['go']],
  ['# syntax=docker/dockerfile:1\nFROM a\n# syntax=b\n# FROM c', ['docker/dockerfile:1', 'a']],
  ['ARG V=1\nARG I="db:${V}"\nFROM $I', ['db:2'], { args: { V: '2' } }],
  ['ARG R\nARG S=x\nFROM ${R:-hub}/db${S:+-$S}', ['hub/db-x']],
  ['FROM $UNSET', ['$UNSET'], { args: { UNSET: 'undeclared' } }],
  ['FROM a AS one\nCOPY --from=one x y\nCOPY --from=0 x y\nCOPY --link --from=b x y', ['a', 'b']],
  ['FROM a\nRUN --mount=type=bind,from=b,target=/b tool --from=c', ['a', 'b']],
  ['FROM a\nRUN psql -c "select 1 \\\n  from users"\nRUN python3 <<EOF\nfrom os import path\nEOF\nFROM b', ['a', 'b']],
  ['FROM a AS dev\nCOPY --from=b x y\nFROM c AS prod', ['a', 'b'], { target: 'dev' }],
])('finds the images in %j', (dockerfile, images, stages) => {
  expect(imagesIn(dockerfile, stages)).toEqual(images);
});

it('replaces images, and leaves the rest as it is', () => {
  const dockerfile = 'ARG B=base\nFROM ${B} AS app\nRUN echo base \\\n  done\nFROM other\nCOPY --from=base /a /b\n';
  expect(replaceImages(dockerfile, {}, (image) => (image === 'base' ? 'ours' : undefined))).toBe(
    'ARG B=base\nFROM ours AS app\nRUN echo base \\\n  done\nFROM other\nCOPY --from=ours /a /b\n',
  );
});
