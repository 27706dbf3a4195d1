/**
 * Alphabets whose code points are out of order, each in the order of Unicode's default collation (the root of CLDR).
 * They hold the letters that remain after folding. The order is written down here because stored values must not
 * depend on the ICU version of a node. A change needs a new version of `textOrder`.
 */
export const alphabets: readonly string[] = [
  // Cyrillic
  'аәӕбвгғӻҕӷдԁђԃҙеєжԫҗзԅԑѕӡԇиҋійјкқӄҡҟҝԟԛлӆԯԓԡљԉԕмӎнԩӊңӈԣҥњԋоөпԥҧҁрҏԗсԍҫтԏҭћуүұѹфхӽӿҳһԧѡѿѽѻц' +
    'ҵчԭҷӌҹҽҿџшщъыьҍѣэюяԙѥѧѫѩѭѯѱѳѵҩԝӏ',
  // Arabic
  'ءٴآٲٳݳݴئاٮبٻپڀݐݑݒݓݔݕݖتثٹٺټٽٿجڃڄچڿڇحخځڂڅݗݘݮݯݲݼدذڈډڊڋڌڍڎڏڐۮݙݚرزڑڒړڔڕږڗژڙۯݛݫݬݱسشښڛڜۺݜݭݰݽݾصضڝڞ' +
    'ۻطظڟعغڠۼݝݞݟفڡڢڣڤڥڦݠݡٯقڧڨكڪګڬݿڭڮگڰڱڲڳڴݢػؼݣݤلڵڶڷڸݪمݥݦنںڻڼڽڹݧݨݩهھہۃۿەوۥۄۅۆۇۈۉۊۋۏݸݹيۦۍێېۑؽؾؿؠݵ' +
    'ݶݷےݺݻ',
  // Thaana
  'ހޙޚށނރޜބޅކއޢޣވޥމފދޛތޘޠޡލގޤޏސޝޞޟޑޒޓޔޕޖޗޱ',
  // Devanagari
  'ॱॐॲऄअआॳॴॵॶॷइईउऊऋॠऌॡऍऎएऐऑऒओऔकखगॻघङचछजॹॼझञटठॸडॾढणतथदधनपफबॿभमयॺरलळवशषसहऽॽ',
  // Bengali
  'ঀঅআইঈউঊঋৠঌৡএঐওঔকখগঘঙচছজঝঞটঠডঢণতৎথদধনপফবভমযরৰলৱশষসহঽৼ',
  // Gurmukhi
  'ੴੳਉਊਓਅਆਐਔੲਇਈਏਸਹਕਖਗਘਙਚਛਜਝਞਟਠਡਢਣਤਥਦਧਨਪਫਬਭਮਯਰਲਵੜ',
  // Gujarati
  'ૐઅઆઇઈઉઊઋૠઌૡઍએઐઑઓઔકખગઘઙચછજૹઝઞટઠડઢણતથદધનપફબભમયરલવશષસહળઽ',
  // Oriya
  'ଅଆଇଈଉଊଋୠଌୡଏଐଓଔକଖଗଘଙଚଛଜଝଞଟଠଡଢଣତଥଦଧନପଫବଭମଯୟରଲଳଵୱଶଷସହଽ',
  // Tamil
  'ௐஅஆஇஈஉஊஎஏஐஒஓஔஃகஙசஞடணதநபமயரலவழளறனஜஶஷஸஹ',
  // Telugu
  'అఆఇఈఉఊఋౠఌౡఎఏఐఒఓఔకఖగఘఙచౘఛజౙఝఞటఠడఢణతథదధనౝపఫబభమయరఱలవశ౜షసహళఴౚఽ',
  // Kannada
  'ಅಆಇಈಉಊಋೠಌೡಎಏಐಒಓಔಕಖಗಘಙಚಛಜಝಞಟಠಡಢಣತಥದಧನೝಪಫಬಭಮಯರಱಲವಶ೜ಷಸಹಳೞಽೱೲಀ',
  // Malayalam
  'അആഇഈൟഉഊഋൠഌൡഎഏഐഒഓഔകൿഖഗഘങചഛജഝഞടഠഡഢണൺതഥദധനൻഩപഫബഭമൔയൕരൎർലൽവശഷസഹളൾഴൖറഺഽഄ',
  // Myanmar
  'ကၵခၶဂၷဃငၚစၸဆဇၹဈၛၡဉၺညဋဌဍဎဏၮတထဒၻဓနၼပဖၽၾႎဗၿဘမယရလဝႀၐၑၥသဿဟႁဠၜၝၯၰၦအဢဣဤဥဦၒၓၔၕဧဨဩဪ',
];

/**
 * The letters of an alphabet exchange their code points: the first letter gets the smallest one, and so on. So a text
 * keeps its length in UTF-8, and its beginnings and parts stay beginnings and parts.
 */
const pairs = alphabets.flatMap((letters) =>
  Array.from(letters)
    .sort()
    .map((code, position) => [letters.charAt(position), code] as const),
);

/** Turns a folded text into one whose code points sort by the alphabet. */
export const encodeAlphabets = exchanging(pairs);

/** Nearly every letter of a text may change, so a table is faster than `replaceAll`. */
function exchanging(letters: readonly (readonly [from: string, to: string])[]): (text: string) => string {
  const length = 1 + Math.max(...letters.map(([from]) => from.charCodeAt(0)));
  const table = Uint16Array.from({ length }, (_, unit) => unit);
  for (const [from, to] of letters) table[from.charCodeAt(0)] = to.charCodeAt(0);
  return (text) => {
    const bytes = Buffer.allocUnsafe(2 * text.length);
    for (let position = 0; position < text.length; position++) {
      const unit = text.charCodeAt(position);
      bytes.writeUInt16LE(table[unit] ?? unit, 2 * position);
    }
    return bytes.toString('utf16le');
  };
}
