// Checks the objects of docs/kubernetes against the schemas of Kubernetes.
import { readFileSync } from 'node:fs'
import { parseAllDocuments } from 'yaml'

const file = new URL('../kubernetes/ringo.yaml', import.meta.url)
for (const document of parseAllDocuments(readFileSync(file, 'utf8'))) {
  const object = document.toJS()
  const { [object.kind]: Kind } = await import(`kubernetes-models/${object.apiVersion}/${object.kind}`)
  new Kind(object).validate()
  console.log(`${object.kind} ${object.metadata.name}: ok`)
}
